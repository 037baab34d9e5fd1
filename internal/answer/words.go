package answer

import "strings"

// Clause words a fix for use inside a sentence. It is empty if the client does not allow the fix.
func Clause(c Client, id FixID) string {
	for _, f := range Describe(c, id) {
		return f.clause()
	}
	return ""
}

func (f Fix) clause() string { return strings.ToLower(f.Change[:1]) + f.Change[1:] }

// Sentences writes fixes as sentences, each with its cost.
func Sentences(fixes ...Fix) string {
	var sentences []string
	for i, f := range fixes {
		if i > 0 && isAlternative(f.ID, fixes[i-1].ID) {
			f.Change = "Or " + f.clause()
		}
		if sentences = append(sentences, f.Change+"."); f.Cost != "" {
			sentences = append(sentences, f.Cost+".")
		}
	}
	return strings.Join(sentences, " ")
}

// ForFault writes a fix as a sentence that names its fault, beside the fixes for another one.
func ForFault(b *Blame, fix Fix) string {
	if strings.Contains(fix.Change, b.Name()) {
		return fix.Change + "."
	}
	if b.Fault == Crash && fix.ID == CloseOnExit { // the process may have been killed, and no other fix follows
		return "For the crash, find why the process died; if it got SIGTERM, " + strings.Replace(fix.clause(), " on SIGTERM,", "", 1) + "."
	}
	return "For the " + b.Name() + ", " + fix.clause() + "."
}

// isAlternative reports whether a fix undoes the one before it.
func isAlternative(fix, before FixID) bool {
	return fix == Dynamic && ExcludesDynamic(before) || fix == LeaveOnClose && before == Static || fix == Static && before == LeaveOnClose
}

// ExcludesDynamic reports whether a fix keeps the instance IDs, so that dynamic membership is an alternative to it.
func ExcludesDynamic(id FixID) bool { return id == StableInstance || id == NamedInstance }
