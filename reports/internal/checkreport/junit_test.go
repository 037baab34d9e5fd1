package checkreport

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// validJUnit validates a document against the schema of the Jenkins xunit plugin.
func validJUnit(t *testing.T, text string) error {
	schema, file := testenv.Schema(t, "junit-10.xsd"), filepath.Join(t.TempDir(), "junit.xml")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("xmlschema-validate", "-v", "--schema", schema, file).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// TestJUnitKeepsItsSchema validates what CheckJUnit writes against the published schema.
func TestJUnitKeepsItsSchema(t *testing.T) {
	for name, c := range handMadeChecks() {
		text := rendered(t, CheckJUnit, c)
		if err := validJUnit(t, text); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestJUnitSchemaRefuses holds that the validation above can fail.
func TestJUnitSchemaRefuses(t *testing.T) {
	good := rendered(t, CheckJUnit, checkedOf(evicts()))
	for name, change := range map[string][2]string{
		"unknown element":   {"<testcase", "<case></case><testcase"},
		"unknown attribute": {"<failure ", "<failure line=\"1\" "},
		"missing attribute": {` tests="3"`, ""},
		"misplaced element": {"<properties>", "<testcase name=\"a\"><property name=\"a\" value=\"b\"></property></testcase><properties>"},
		"stray text":        {"<properties>", "text<properties>"},
		"a time in words":   {"<testsuites ", "<testsuites time=\"soon\" "},
	} {
		bad := strings.ReplaceAll(good, change[0], change[1])
		if bad == good || validJUnit(t, bad) == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

// TestJUnitCounts holds that the counts are those of the elements.
func TestJUnitCounts(t *testing.T) {
	for name, c := range handMadeChecks() {
		text := rendered(t, CheckJUnit, c)
		want := fmt.Sprintf(`<testsuites name="simulate check" tests="%d" failures="%d" errors="%d">`,
			strings.Count(text, "<testcase "), strings.Count(text, "<failure "), strings.Count(text, "<error "))
		if !strings.Contains(text, want) {
			t.Errorf("%s: no %s in %s", name, want, strings.SplitN(text, "\n", 3)[1])
		}
	}
}
