package work

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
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
	variables := secretvar.Declared(*u).Variables
	r.secrets = slices.DeleteFunc(r.LooksSecret(), func(name string) bool {
		isPlain := func(v futago.JobVariable) bool { return v.Name == name && v.Type != futago.JobTypeSecret }
		return slices.Contains(r.Uses, name) || slices.ContainsFunc(variables, isPlain)
	})
}
