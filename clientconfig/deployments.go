//go:build !js

package clientconfig

import (
	"bytes"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/internal/project"
	"simulate/sim/scenario"
)

// This file finds the manifests that deploy a service of a directory.

// deployed is a workload with the file that defines it.
type deployed struct {
	*workload
	file File
}

var (
	workloadText  = regexp.MustCompile(`(?m)^(services:\s*$|\s*kind: *"?(` + strings.Join(workloadKinds, "|") + `|KafkaConnector)\b)`)
	connectText   = regexp.MustCompile(`(?m)^kind: *"?KafkaConnect\b`)
	connectorText = regexp.MustCompile(`(?m)^kind: *"?KafkaConnector\b`)
	supportText   = regexp.MustCompile(`(?m)^kind: *"?(ConfigMap|HorizontalPodAutoscaler|ScaledObject|KafkaTopic)\b`)

	// infrastructure matches the images and names of what runs beside an application.
	infrastructure = regexp.MustCompile(`^(cp-|apache-)?(kafka|broker|redpanda|zookeeper)-?\d*$|schema-registry|kafka-ui|kafdrop|akhq|` +
		`kafka-connect|debezium|control-center|ksql|postgres|mysql|mariadb|mongo|redis|elasticsearch|kibana|grafana|prometheus|jaeger|` +
		`zipkin|nginx|minio|clickhouse|cassandra|exporter`)
)

func isDeployment(f File) bool {
	return workloadText.Match(f.Text) || supportText.Match(f.Text) || chartValues.MatchString(filepath.Base(f.Name))
}

// workloadsOf parses each manifest on its own. A patch has no image, and is left out.
func workloadsOf(files []File) (all []deployed) {
	for _, f := range files {
		if !workloadText.Match(f.Text) {
			continue
		}
		m, _, err := parseFiles([]File{f}, Options{})
		for i := 0; err == nil && i < len(m.services); i++ {
			if w := m.services[i]; !w.sidecar && w.role != brokerRole && (w.image != "" || w.build != "" || !w.kubernetes && !w.compose) {
				all = append(all, deployed{w, f})
			}
		}
	}
	return all
}

func isBelow(path, directory string) bool {
	return directory == "." || strings.HasPrefix(path, directory+string(filepath.Separator))
}

func (d deployed) imageName() string {
	name, _, _ := strings.Cut(path.Base(d.image), ":")
	return name
}

// resemblance is positive if a workload may run the service, and greater for better evidence. only says that the
// repository has no other service.
func (d deployed) resemblance(name, directory string, only bool) (score int) {
	own, service := squash(d.name), squash(name)
	built := d.build != "" && filepath.Join(filepath.Dir(d.file.Name), d.build) == directory
	inside := isBelow(d.file.Name, directory)
	foreign := infrastructure.MatchString(d.imageName()) || infrastructure.MatchString(d.name) || d.compose && d.build == ""
	named := own == service || squash(d.imageName()) == service
	if !built && !named && (foreign || !only && (!inside || d.compose)) {
		return 0
	}
	for _, sign := range []bool{true, d.kubernetes, d.role == consumerRole, named, built, consumerName.MatchString(own), production.MatchString(d.file.Name)} {
		if score *= 2; sign {
			score++
		}
	}
	return score
}

var consumerName = regexp.MustCompile(`consum|worker|listen|processor`)

// variantName matches the part of a name that marks a canary, or an environment that is not production.
var variantName = regexp.MustCompile(`(?i)(^|[/._-])(dev|development|local|qa|uat|stage|staging|sandbox|preview|canary)([/._-]|$)`)

func (o *Options) wantsVariant() bool {
	return slices.ContainsFunc(o.Profiles, variantName.MatchString)
}

// isVariantBeside reports whether a path has more such marks than another. Their common directories may have some too.
func isVariantBeside(path, main string) bool {
	return len(variantName.FindAllString(filepath.ToSlash(path), -1)) > len(variantName.FindAllString(filepath.ToSlash(main), -1))
}

// isVariantOf reports whether a workload is a copy of another, for a canary or for an environment that is not production.
func (d deployed) isVariantOf(main deployed) bool {
	plain := func(name string) string {
		return squash(production.ReplaceAllString(variantName.ReplaceAllString(name, ""), ""))
	}
	same := d.kubernetes && main.kubernetes && d.imageName() == main.imageName() && plain(d.name) == plain(main.name)
	return same && isVariantBeside(d.file.Name+"/"+d.name, main.file.Name+"/"+main.name)
}

// bestWorkload returns the workload that most likely runs a service, or nil.
func bestWorkload(all []deployed, name, directory string, only bool) (best *deployed) {
	highest := 0
	for i, d := range all {
		if score := d.resemblance(name, directory, only); score > highest {
			best, highest = &all[i], score
		}
	}
	return best
}

// addDeployment adds the manifest or the chart's values that deploy the service.
func (a *application) addDeployment(p *project.Project, s *project.Service, all []deployed, only bool, o Options) {
	ofInnerService := func(path string) bool {
		return slices.ContainsFunc(p.Services, func(inner *project.Service) bool {
			return len(inner.Sources) > 0 && inner != s && isBelow(inner.Directory, s.Directory) && isBelow(path, inner.Directory)
		})
	}
	all = slices.DeleteFunc(slices.Clone(all), func(d deployed) bool { return ofInnerService(d.file.Name) })
	own := slices.DeleteFunc(slices.Clone(p.Manifests), func(f project.File) bool {
		named := slices.Contains(strings.Split(filepath.ToSlash(f.Path), "/"), s.Name)
		return !only && !isBelow(f.Path, s.Directory) && !named || ofInnerService(f.Path)
	})
	isCopy := func(d deployed) bool {
		original := func(main deployed) bool {
			return d.isVariantOf(main) && main.resemblance(s.Name, s.Directory, only) > 0
		}
		return !o.wantsVariant() && slices.ContainsFunc(all, original)
	}
	best := bestWorkload(slices.DeleteFunc(slices.Clone(all), isCopy), s.Name, s.Directory, only)
	chart := slices.IndexFunc(own, func(f project.File) bool {
		return filepath.Base(f.Path) == "values.yaml" && !infrastructure.MatchString(filepath.Base(filepath.Dir(f.Path)))
	})
	a.notes = slices.Concat(a.notes, templateNotes(own, o), dockerfileNotes(s.Dockerfile))
	if chart >= 0 && (best == nil || !best.kubernetes) {
		a.files = append(a.files, filesOf(own[chart:chart+1])...)
		return
	} else if best == nil {
		return
	}
	a.deployWith(p, *best, o)
	for _, d := range all {
		if d.workload != best.workload && d.kubernetes == best.kubernetes && d.resemblance(s.Name, s.Directory, only && d.kubernetes) > 0 {
			a.notes = append(a.notes, fmt.Sprintf("workload %s of %s is used, not %s of %s; to use another, add its file to %s",
				scenario.Quote(best.name), scenario.Brief(best.file.Name), scenario.Quote(d.name), scenario.Brief(d.file.Name), o.option("from")))
			break
		}
	}
}

// deployWith adds a workload's file, and the ConfigMaps, autoscalers and topics that belong to it.
func (a *application) deployWith(p *project.Project, d deployed, o Options) {
	a.workload, a.files = d.name, slices.Concat(a.files, []File{d.file}, clustersOf(p, d.file))
	for _, f := range filesOf(p.Manifests) {
		if !d.kubernetes || f.Name == d.file.Name || !supportText.Match(f.Text) || workloadText.Match(f.Text) {
			continue
		}
		// A ConfigMap in another directory counts if no other file can define it.
		defines := func(f project.File, name string) bool {
			return bytes.Contains(f.Text, []byte("kind: ConfigMap")) && bytes.Contains(f.Text, []byte("name: "+name)) && !workloadText.Match(f.Text)
		}
		needed := slices.ContainsFunc(d.missing, func(ref entry) bool {
			defining := slices.DeleteFunc(slices.Clone(p.Manifests), func(o project.File) bool { return !defines(o, ref.value) })
			return len(defining) == 1 && defining[0].Path == f.Name
		})
		beside := filepath.Dir(f.Name) == filepath.Dir(d.file.Name)
		unnamed := strings.NewReplacer(d.name, "") // the service's own name may have such a word
		if beside && !needed && !o.wantsVariant() && isVariantBeside(unnamed.Replace(f.Name), unnamed.Replace(d.file.Name)) {
			a.notes = append(a.notes, scenario.Brief(f.Name)+" is not read: its name suggests another environment")
		} else if (needed || beside) && parses(f) {
			a.files = append(a.files, f)
		}
	}
}

// clustersOf returns the other files that can hold the Strimzi cluster of a connector. Those of another directory can be
// for another environment, so one counts only if it is the only one.
func clustersOf(p *project.Project, connector File) []File {
	if !connectorText.Match(connector.Text) || connectText.Match(connector.Text) {
		return nil
	}
	all := slices.DeleteFunc(filesOf(p.Manifests), func(f File) bool { return !connectText.Match(f.Text) })
	several := len(all) > 1
	return slices.DeleteFunc(all, func(f File) bool {
		return several && filepath.Dir(f.Name) != filepath.Dir(connector.Name) || workloadText.Match(f.Text) || !parses(f)
	})
}

// deployedApplications makes an application of each workload, for a directory whose consumers are only in manifests.
func deployedApplications(p *project.Project, o Options) (all []*application) {
	for _, d := range workloadsOf(filesOf(p.Manifests)) {
		if !infrastructure.MatchString(d.imageName()) && len(all) < maxCandidates {
			a := &application{service: o.service, name: d.name, notes: templateNotes(p.Manifests, o)}
			if slices.ContainsFunc(all, func(other *application) bool { return other.name == a.name }) {
				a.name = filepath.Base(filepath.Dir(d.file.Name)) + "-" + a.name
			}
			a.deployWith(p, d, o)
			all = append(all, a)
		}
	}
	for _, f := range filesOf(p.Manifests) {
		if filepath.Base(f.Name) == "values.yaml" {
			all = append(all, &application{service: o.service, name: filepath.Base(filepath.Dir(f.Name)), files: []File{f}})
		}
	}
	return all
}

var imageSetting = regexp.MustCompile(`(?i)[\w.-]*(kafka[\w.-]*(session.?timeout|heartbeat.?interval|group.?protocol)|` +
	`max.?poll.?(interval|records)|assignment.?strategy|group.?instance.?id|spring.profiles.active)[\w.-]*`)

// dockerfileNotes names the lines of a service's Dockerfile that may override its consumer's settings.
func dockerfileNotes(f project.File) (notes []string) {
	for i, line := range strings.Split(string(f.Text), "\n") {
		line, _, _ = strings.Cut(line, "#")
		if name := imageSetting.FindString(line); name != "" && !strings.Contains(squash(name), "zookeeper") {
			notes = append(notes, fmt.Sprintf("%s: %s is not read; if production uses it, set it in the scenario",
				scenario.Origin{File: f.Path, Line: i + 1}, name))
		}
	}
	return notes
}

// templateNotes names the templates that are not rendered, each with its command. Production comes first.
func templateNotes(manifests []project.File, o Options) (notes []string) {
	for _, f := range manifests {
		var how string
		switch name := filepath.Base(f.Path); {
		case kustomization.MatchString(name):
			how = o.render("kubectl kustomize", filepath.Dir(f.Path))
		case chartValues.MatchString(name) && name != "values.yaml":
			how = o.render(helmCommand(f.Path), f.Path)
		case openShiftTemplate.Match(f.Text):
			how = o.render("oc process --local -o yaml -f", f.Path)
		default:
			continue
		}
		if note := scenario.Brief(f.Path) + " is not applied; " + how; production.MatchString(f.Path) {
			notes = slices.Insert(notes, 0, note)
		} else {
			notes = append(notes, note)
		}
	}
	const most = 3
	return notes[:min(len(notes), most)]
}
