//go:build unsaferules

package unsaferules

import (
	"fmt"
	"log/slog"
	"os"
	"reflect"
	"strings"
)

// Variable is the environment variable that names the rules, separated by commas.
const Variable = "FUTAGO_RULES_OFF"

// Apply sets the fields of a struct of switches, all of them bool, that Variable names.
// The struct has to have a field for each name that begins with prefix; other names are
// for others.
func Apply(switches any, prefix string, l *slog.Logger) error {
	v := reflect.ValueOf(switches).Elem()
	for name := range strings.SplitSeq(os.Getenv(Variable), ",") {
		if name == "" || !strings.HasPrefix(name, prefix) {
			continue
		}
		f := v.FieldByName(name)
		if !f.IsValid() {
			return fmt.Errorf("%s: there is no rule %q", Variable, name)
		}
		f.SetBool(true)
		l.Error("SAFETY RULE DISABLED: this cluster is not safe", "rule", name)
	}
	return nil
}
