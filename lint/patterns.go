package lint

import (
	"regexp"
	"slices"
	"strconv"

	"simulate/sim/consumers"
)

var partialMatchers = []string{"librdkafka", "franz-go", "kafkajs", "aiokafka"}

func patternMatchesPart(v *view) {
	for i := range v.Fleets {
		f := &v.Fleets[i]
		part, err := regexp.Compile(f.Plan.Pattern)
		whole, _ := consumers.CompilePattern(f.Plan.Pattern)
		if err != nil || whole == nil || f.Plan.Pattern == "" || !slices.Contains(partialMatchers, f.Plan.Client) {
			continue
		}
		effect := "A real " + f.Plan.Client + " consumer reads that topic, but the simulation leaves it out"
		if f.Plan.Client == "librdkafka" {
			effect = "librdkafka reads that topic under the classic protocol, but not under the consumer protocol or in the simulation"
		}
		for _, t := range v.Topics {
			if part.MatchString(t.Name) && !whole.MatchString(t.Name) {
				v.report("fleet."+f.Name+".pattern", cure{"make the pattern match whole names: add .* to include the topic, or ^ and $ to exclude it", ""},
					"the pattern of %s matches only part of %s. %s", f.Name, strconv.Quote(t.Name), effect)
				break
			}
		}
	}
}
