package runsecrets

import (
	"context"
	"maps"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/runoutput"
)

// Unsealed masks the secret variables that sessions from before cluster version 9 hold in clear.
type Unsealed struct{ bySession map[string]*runoutput.Masker }

// UnsealedIn finds the unsealed secrets of the sessions that some items belong to.
func UnsealedIn[T any](ctx context.Context, f Finder, items []T, session func(*T) string) (Unsealed, error) {
	ids := make([]string, len(items))
	for i := range items {
		ids[i] = session(&items[i])
	}
	starts, err := f.Store.SessionStartsBefore(ctx, clusterversion.V9, ids)
	return UnsealedOf(starts...), err
}

// UnsealedOf returns the unsealed secrets of some sessions.
func UnsealedOf(starts ...futago.JobSession) Unsealed {
	found := Unsealed{bySession: map[string]*runoutput.Masker{}}
	for i := range starts {
		if values := secretvar.Unsealed(&starts[i]); len(values) > 0 {
			found.bySession[starts[i].ID] = runoutput.NewMasker(values)
		}
	}
	return found
}

// Text returns a text with a session's secrets masked.
func (u Unsealed) Text(session, text string) string {
	if masker := u.bySession[session]; masker != nil {
		return masker.Text(text)
	}
	return text
}

// Values returns a copy of some variables with a session's secrets masked.
func (u Unsealed) Values(session string, variables map[string]string) map[string]string {
	variables = maps.Clone(variables)
	for name, value := range variables {
		variables[name] = u.Text(session, value)
	}
	return variables
}
