package tuning

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/sim/scenario"
)

// snippets writes a fleet's changes, each for the file that holds the setting, and returns the other changes.
func snippets(now *scenario.Scenario, f *scenario.Fleet, changes []scenario.Change) (all []Snippet, rest []scenario.Change) {
	for _, c := range changes {
		where, lines, other := remedy.Snippet(f, []scenario.Change{c})
		if c.Key == liveness.ThresholdKey(f) {
			where, lines = "the container's livenessProbe", []string{"failureThreshold: " + c.Value}
		} else if rest = append(rest, other...); len(lines) == 0 {
			continue
		} else if c.Key == remedy.Path(f, remedy.LeaveOption) { // it is a call, and no key of a file
			where = "the code that closes Kafka Streams"
			if _, linked := now.LinkedAt(c.Key); linked {
				lines = append(lines, "# That call is not read, so also set "+remedy.LeaveOption+" in the scenario.")
			}
		} else if origin, linked := now.LinkedAt(c.Key); linked {
			where, lines = inLinkedFile(now, f, c, origin, Snippet{where, lines})
			places := linkedPlaces(now, f)
			if at, several := places["document."+where]; several {
				where += fmt.Sprintf(" (the document with line %d)", at.Line)
			}
			lines = append(lines, peerWarnings(places, f, c, origin, lines[0])...)
		}
		if len(now.Fleets) > 1 {
			where += " of " + f.Name
		}
		if i := slices.IndexFunc(all, func(s Snippet) bool { return s.Where == where }); i >= 0 {
			all[i].Lines = append(all[i].Lines, lines...)
		} else {
			all = append(all, Snippet{where, lines})
		}
	}
	return all, rest
}

// linkedPlaces returns a fleet's origins below "place.", by the rest of their path.
func linkedPlaces(now *scenario.Scenario, f *scenario.Fleet) map[string]scenario.Origin {
	i := slices.IndexFunc(now.Fleets, func(other scenario.Fleet) bool { return other.Name == f.Name })
	places := map[string]scenario.Origin{}
	for path, o := range now.Origins {
		if rest, ok := strings.CutPrefix(path, fmt.Sprintf("fleet[%d].place.", i)); ok {
			places[rest] = o
		}
	}
	return places
}

// peerWarnings returns comments that name the application's other groups that an edit reaches.
func peerWarnings(places map[string]scenario.Origin, f *scenario.Fleet, c scenario.Change, origin scenario.Origin,
	edit string) (lines []string) {
	name := strings.TrimPrefix(c.Key, remedy.Path(f, ""))
	for _, path := range slices.Sorted(maps.Keys(places)) {
		peer, isPeer := strings.CutSuffix(path, ".client")
		own, isSet := places[peer+".config."+name]
		sameLine := isSet && own.String() == origin.String()
		sameKey := isSet && own.Key == origin.Key && own.KeyFile == origin.File && separatorOf(origin.File) != ""
		usesDefault := places[path].Text == "spring" && (!isSet || strings.HasPrefix(own.Key, "spring.kafka.properties"))
		inherits := usesDefault && (strings.HasPrefix(edit, "spring.kafka.consumer.") || strings.Contains(edit, ".kafka.binder."))
		if !isPeer || !sameLine && !sameKey && !inherits {
			continue
		}
		lines = append(lines, "# That can also affect group "+scenario.Brief(strings.TrimPrefix(peer, "peer."))+".")
		heartbeat, _ := strconv.ParseInt(places[peer+".config."+remedy.HeartbeatKey].Text, 10, 64)
		if session, _ := scenario.ParseDuration(c.Value); name == remedy.SessionKey && heartbeat >= session.Milliseconds() {
			lines = append(lines, fmt.Sprintf("# It then fails unless you lower its %s (%d).", remedy.HeartbeatKey, heartbeat))
		}
	}
	return lines
}

// passThrough matches the prefixes under which an application hands any key to the consumer.
var passThrough = regexp.MustCompile(`(^|(properties|configuration|consumer|override|^kafka\.consumers\.[\w-]+)\.)$`)

// inLinkedFile writes a change with the key that the linked files use. An application that reads keys of its own
// ignores the usual ones, and a more specific key overrides them.
func inLinkedFile(now *scenario.Scenario, f *scenario.Fleet, c scenario.Change, origin scenario.Origin, usual Snippet) (where string, lines []string) {
	name := strings.TrimPrefix(c.Key, remedy.Path(f, ""))
	if c.Key == "fleet."+f.Name+".static" && origin.Line > 0 && c.Value == "false" {
		return origin.String(), []string{"Remove " + remedy.Profile(f).OwnName("group.instance.id") + "."}
	}
	if remedy.IsConnector(now, f) && f.TasksOf == "" && origin.Supplier == "" && !origin.Variable {
		return inConnectorFile(now, f, usual)
	}
	current, _ := scenario.ParseDuration(now.Settings([]string{c.Key})[0])
	d, err := scenario.ParseDuration(c.Value)
	// Confluent's JavaScript client uses twice the milliseconds that the files give.
	doubled := err == nil && origin.Text == strconv.FormatInt(current.Milliseconds()/2, 10)
	if separator := separatorOf(origin.File); origin.Key != "" && (separator != "" || origin.Variable) {
		if doubled {
			c.Value = remedy.Span(d / 2)
		}
		key, value := cmp.Or(origin.Supplier, origin.Key), valueLike(origin.Text, current, f, name, c.Value)
		// A manifest has several ways to write a variable, and JSON has no dotted keys.
		if origin.Variable && separator != "=" || filepath.Ext(origin.File) == ".json" {
			return origin.String(), []string{"Change the value of " + key + " to " + value + "."}
		}
		return origin.File, []string{key + separator + value}
	}
	if origin.Key != "" && doubled {
		return origin.String(), []string{fmt.Sprintf("Set %s to %d. The client doubles it.", origin.Key, d.Milliseconds()/2)}
	} else if origin.Key != "" && err == nil { // source code, in which a number can have any unit
		return origin.String(), []string{fmt.Sprintf("Change %s to %s (%d ms).", remedy.Profile(f).OwnName(name), remedy.Span(d), d.Milliseconds())}
	}
	if origin.Key != "" && remedy.Profile(f).OnJava() { // source code, which overrides the configuration
		return origin.String(), []string{name + "=" + valueLike("", 0, f, name, c.Value)}
	} else if origin.Key != "" {
		return origin.String(), usual.Lines
	}
	group, _ := now.LinkedAt("fleet." + f.Name + ".group") // it has a key only if its prefix takes every consumer setting
	if prefix, found := strings.CutSuffix(group.Key, "group.id"); found && name != c.Key && separatorOf(group.KeyFile) != "" {
		return group.KeyFile, []string{prefix + name + separatorOf(group.KeyFile) + valueLike("", 0, f, name, c.Value)}
	}
	for _, key := range []string{remedy.SessionKey, remedy.HeartbeatKey, remedy.PollKey, remedy.RecordsKey} {
		sibling, _ := now.LinkedAt(remedy.Path(f, key))
		section, bound := strings.CutSuffix(sibling.Key, pascalCase(key))
		if bound && strings.HasSuffix(section, ".") && name != c.Key && filepath.Ext(sibling.File) == ".json" {
			value := valueLike("", 0, f, name, c.Value)
			if name == remedy.AssignorKey {
				value = pascalCase(value)
			}
			return sibling.File, []string{"Add " + section + pascalCase(name) + " with the value " + value + ",", "if the code binds that section."}
		}
		if sibling.Key == "" || name == c.Key || !remedy.Profile(f).OnJava() {
			continue
		}
		prefix, kafkaName := strings.CutSuffix(sibling.Key, key)
		value := valueLike("", 0, f, name, c.Value)
		switch separator := separatorOf(sibling.KeyFile); {
		case kafkaName && passThrough.MatchString(prefix) && separator != "":
			return sibling.KeyFile, []string{prefix + name + separator + value}
		case separator == "" && !sibling.Variable: // source code may set one key and leave the others to the configuration
		case strings.HasPrefix(f.Plan.Client, "spring") && !strings.HasPrefix(strings.ToLower(sibling.Key), "spring"):
			return "the code that creates the consumer (" + cmp.Or(sibling.KeyFile, sibling.File) + " has no key for this)", []string{name + "=" + value}
		}
	}
	if file := applicationFile(now, f, origin.File); file != "" {
		return remedy.InFile(file, usual.Where, usual.Lines)
	}
	return usual.Where, usual.Lines
}

// inConnectorFile writes a change as an override of the connector. The worker's file would change all its connectors.
func inConnectorFile(now *scenario.Scenario, f *scenario.Fleet, usual Snippet) (where string, lines []string) {
	group, _ := now.LinkedAt("fleet." + f.Name + ".group") // it comes from the connector's name
	where, format := group.File, "%s=%s"
	switch filepath.Ext(group.File) {
	case ".json":
		where, format = "the config of "+group.File, "%q: %q,"
	case ".yaml", ".yml":
		where, format = "the config of connector "+strings.TrimPrefix(f.Plan.Group, "connect-")+" in "+group.File, "%s: %s"
	}
	for _, line := range usual.Lines {
		if key, value, isSetting := strings.Cut(strings.ReplaceAll(line, "\\\n  ", ""), "="); isSetting {
			line = fmt.Sprintf(format, "consumer.override."+key, value)
		}
		lines = append(lines, line)
	}
	return where, lines
}

// applicationFile returns the linked file that takes a new key, or "" if only directories, manifests and code are linked.
func applicationFile(now *scenario.Scenario, f *scenario.Fleet, first string) string {
	origins := slices.Collect(maps.Values(now.Origins))
	group, _ := now.LinkedAt("fleet." + f.Name + ".group")
	files := []string{first, group.File}
	for _, key := range []string{remedy.SessionKey, remedy.HeartbeatKey, remedy.PollKey, remedy.RecordsKey} {
		sibling, _ := now.LinkedAt(remedy.Path(f, key))
		files = append(files, sibling.KeyFile)
	}
	if i := slices.IndexFunc(files, remedy.IsSpringFile); i >= 0 {
		return files[i]
	}
	count, _ := now.LinkedAt("fleet." + f.Name + ".count")
	for _, file := range files {
		deploys := file == count.File || slices.ContainsFunc(origins, func(o scenario.Origin) bool { return o.File == file && o.Variable })
		if separatorOf(file) != "" && !deploys {
			return file
		}
	}
	return ""
}

// pascalCase spells a name as the properties of .NET's ConsumerConfig do.
func pascalCase(name string) (spelled string) {
	for word := range strings.FieldsFuncSeq(name, func(r rune) bool { return r == '.' || r == '-' }) {
		spelled += strings.ToUpper(word[:1]) + word[1:]
	}
	return spelled
}

// separatorOf returns what stands between a key and its value in a file, or "" if it is not a file of keys and values.
func separatorOf(file string) string {
	switch filepath.Ext(file) {
	case ".yml", ".yaml", ".json":
		return ": "
	case ".properties", ".env", ".ini", ".conf": // HOCON takes either
		return "="
	}
	return ""
}

// valueLike writes a new value in the unit of the text that stands for the current one.
func valueLike(text string, current time.Duration, f *scenario.Fleet, key, value string) string {
	if key == remedy.AssignorKey && remedy.Profile(f).OnJava() {
		return "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"
	}
	d, err := scenario.ParseDuration(value)
	if err != nil {
		return value
	}
	_, notDuration := scenario.ParseDuration(text)
	switch inSeconds := strconv.FormatFloat(d.Seconds(), 'f', -1, 64); {
	case notDuration == nil:
		return inSeconds + "s"
	case strings.HasPrefix(text, "PT"):
		return "PT" + inSeconds + "S"
	case current > 0 && text == strconv.FormatFloat(current.Seconds(), 'f', -1, 64):
		return inSeconds
	}
	return strconv.FormatInt(d.Milliseconds(), 10)
}
