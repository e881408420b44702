package work

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/run/found"
	"github.com/futago/futago/internal/text/lazy"
)

// LooksSecret returns the names of the record's inputs and found values that look like credentials.
// Work has those if it began before its unit's variables became secrets, or if they are declared to be none.
func (r *Record) LooksSecret() (names []string) {
	for _, values := range []map[string]string{r.Inputs, r.Found} {
		for name, value := range values {
			if futago.IsCredentialName(name) || futago.HoldsLogin(value) {
				names = append(names, name)
			}
		}
	}
	return names
}

// HideSecrets masks the values that are secrets in the unit as it is now, wherever the record is shown.
// A variable that the unit no longer has stays masked.
func (r *Record) HideSecrets(u *futago.JobUnit) {
	r.secrets = slices.DeleteFunc(r.LooksSecret(), func(name string) bool {
		return slices.Contains(r.Uses, name) || secretvar.IsPlain(u, found.Variable(name))
	})
}

// HideHolders also masks the values that a mask changes, such as a password that an outer unit has passed on under another name.
func (r *Record) HideHolders(mask func(string) string) {
	for _, values := range []map[string]string{r.Inputs, r.Found} {
		for name, value := range values {
			if mask(value) != value && !slices.Contains(r.Uses, name) {
				r.secrets = append(r.secrets, name)
			}
		}
	}
}

// Hides reports whether the record masks a value that it has in clear.
func (r *Record) Hides(name string) bool { return slices.Contains(r.secrets, name) }

// inputStart matches the name of an input in [UnfinishedWork.InputText].
var inputStart = lazy.MustCompile(`(?:^|, )([\w.@-]+)=`)

// SecretsInInputText returns the values that [Record.HideSecrets] would mask, from the list of inputs in a text of a release up to 0.8.0.
func SecretsInInputText(u *futago.JobUnit, text string) (values []string) {
	r := Record{Inputs: map[string]string{}}
	for _, m := range slices.Backward(inputStart().FindAllStringSubmatchIndex(text, -1)) {
		r.Inputs[text[m[2]:m[3]]] = strings.TrimSuffix(text[m[1]:], "…")
		text = text[:m[0]]
	}
	r.HideSecrets(u)
	for _, name := range r.secrets {
		if value := r.Inputs[name]; value != futago.Masked && !futago.IsSetting(value) {
			values = append(values, value)
		}
	}
	return values
}
