package sourcecode

import "slices"

// parameters returns where each parameter of a function starts, without Python's self.
func (u *unit) parameters(function int) []int {
	return slices.DeleteFunc(u.arguments(function+1), func(i int) bool { return u.is(i, "self", "cls") })
}

// parameterIndex returns the position of a function's parameter, or -1.
func (u *unit) parameterIndex(function int, name string) int {
	return slices.IndexFunc(u.parameters(function), func(start int) bool {
		for i := start; i < u.at(function+1).end && !u.is(i, ",", ":", "="); i = u.at(i).end + 1 {
			if u.is(i, name) {
				return true
			}
		}
		return false
	})
}

// calledAs returns the name by which a function is called. For a constructor, that is its class.
func (u *unit) calledAs(function int) string {
	if classes := u.names["class"]; u.is(function, "__init__", "constructor") {
		if after, _ := slices.BinarySearch(classes, function); after > 0 {
			return u.at(classes[after-1] + 1).text
		}
	}
	return u.at(function).text
}

// parameter returns the value that every call passes for a parameter, or Unknown if the calls differ.
func (e *evaluator) parameter(u *unit, function int, name string) string {
	callee, index, count := u.calledAs(function), u.parameterIndex(function, name), len(u.parameters(function))
	reassigned := slices.ContainsFunc(u.assignments(name), func(i int) bool {
		return u.at(i).function == function && !u.isParameter(i) && !u.is(i-1, ".")
	})
	if reassigned {
		return Unknown
	}
	var values []string
	for _, caller := range e.mentioning(callee) {
		for _, i := range caller.names[callee] {
			arguments := caller.arguments(i + 1)
			isCall := caller.is(i+1, "(") && caller.at(i).function != i && !caller.is(i-1, "class") && len(arguments) <= count
			if !isCall || caller.language != u.language || e.steps > maxSteps {
				continue
			}
			isNamed := func(j int) bool { return caller.is(j+1, "=", ":") && !caller.is(j+2, "=") }
			switch at := slices.IndexFunc(arguments, func(j int) bool { return caller.is(j, name) && isNamed(j) }); {
			case at >= 0:
				values = append(values, e.defined(place{caller, arguments[at]}, arguments[at]+2))
			case index < len(arguments) && !isNamed(arguments[index]):
				values = append(values, e.defined(place{caller, arguments[index]}, arguments[index]))
			default:
				values = append(values, e.defaultOf(u, function, index))
			}
		}
	}
	if values = slices.Compact(values); len(values) != 1 || e.steps > maxSteps {
		return Unknown
	}
	return values[0]
}

// defaultOf returns the default value of a parameter, or Unknown.
func (e *evaluator) defaultOf(u *unit, function, index int) string {
	start := u.parameters(function)[index]
	if from := u.assignedAt(start); from > 0 {
		return e.defined(place{u, start}, from)
	}
	return Unknown
}
