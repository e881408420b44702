package version

import (
	"os"
	"reflect"
	"strings"
	"testing"
)

// The linker ignores a variable that does not exist, and futago version would then show no commit.
func TestMakefileSetsBuild(t *testing.T) {
	type here struct{}
	flag := "-X " + reflect.TypeFor[here]().PkgPath() + ".Build="
	makefile, err := os.ReadFile("../../Makefile")
	if err != nil || !strings.Contains(string(makefile), flag) {
		t.Errorf("the Makefile lacks %s: %v", flag, err)
	}
	if !strings.Contains(String(), Build) {
		t.Errorf("%q does not show the build %q", String(), Build)
	}
}
