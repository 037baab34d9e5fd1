package logs

import (
	"fmt"
	"slices"

	"simulate/incident/logs/internal/envelope"
)

// environmentFields are the names under which shippers write where a record comes from. A bare "namespace" can be a logger.
var environmentFields = []string{
	"kubernetes.namespace_name", "kubernetes.namespace", "labels.namespace", "kube_namespace", "env", "environment",
}

// groupSide is the brokers or the consumers of a group. They often run in different namespaces.
type groupSide struct {
	group   string
	brokers bool
	field   string
}

// noteEnvironment warns once if one side of a group logs from two environments. Their groups usually only share a name.
func (f *feed) noteEnvironment(r *envelope.Record, e *Event) {
	const mostSides = 4096
	i := slices.IndexFunc(r.Fields, func(field envelope.Field) bool { return slices.Contains(environmentFields, field.Key) })
	if i < 0 || e.Group == "" || f.source.mixed {
		return
	}
	name, side := r.Fields[i].Value, groupSide{e.Group, e.Library == Broker, r.Fields[i].Key}
	switch first, seen := f.environments[side]; {
	case seen && first != name:
		f.source.mixed = true
		f.source.addWarning(fmt.Sprintf("it has group %.40q from both %.40q and %.40q. If those are different clusters, the verdict does "+
			"not hold: export each alone", e.Group, first, name))
	case f.environments == nil:
		f.environments = map[groupSide]string{side: name}
	case len(f.environments) < mostSides:
		f.environments[side] = name
	}
}
