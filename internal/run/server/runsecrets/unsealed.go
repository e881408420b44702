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
	found := Unsealed{bySession: map[string]*runoutput.Masker{}}
	return found, f.Store.SessionStartsBefore(ctx, clusterversion.V9, ids, found.add)
}

// UnsealedOf returns the unsealed secrets of one session.
func UnsealedOf(start *futago.JobSession) Unsealed {
	found := Unsealed{bySession: map[string]*runoutput.Masker{}}
	found.add(start)
	return found
}

func (u Unsealed) add(start *futago.JobSession) {
	if values := secretvar.Unsealed(start); len(values) > 0 {
		u.bySession[start.ID] = runoutput.NewMasker(values)
	}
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
