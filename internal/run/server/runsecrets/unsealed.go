package runsecrets

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/credential"
)

// Unsealed masks the secret variables that a release before 0.9.0 has left in sessions in clear.
type Unsealed struct{ bySession map[string]*runoutput.Masker }

// Unsealed finds those of some sessions, and of all that have the same root.
func (f Finder) Unsealed(ctx context.Context, sessions ...string) (Unsealed, error) {
	u := Unsealed{bySession: map[string]*runoutput.Masker{}}
	return u, f.eachUnsealed(ctx, sessions, func(family []futago.JobSession, values []string) {
		masker := runoutput.NewMasker(values)
		for i := range family {
			u.bySession[family[i].ID] = masker
		}
	})
}

// UnsealedValues returns the secrets that [Finder.Unsealed] masks.
func (f Finder) UnsealedValues(ctx context.Context, sessions ...string) (all []string, _ error) {
	err := f.eachUnsealed(ctx, sessions, func(_ []futago.JobSession, values []string) { all = append(all, values...) })
	return all, err
}

// eachUnsealed visits the families of some sessions that hold secrets in clear.
func (f Finder) eachUnsealed(ctx context.Context, sessions []string, visit func(family []futago.JobSession, values []string)) error {
	if len(sessions) == 0 {
		return nil
	}
	earlier, err := f.Store.SessionsWithEarlierValues(ctx, sessions)
	if err != nil {
		return err
	}
	seen := map[string]bool{}
	for _, id := range earlier {
		if seen[id] {
			continue
		}
		family, err := f.family(ctx, id)
		if err != nil {
			return err
		}
		values, err := f.unsealed(ctx, family, "")
		if err != nil {
			return err
		}
		for i := range family {
			seen[family[i].ID] = true
		}
		if len(values) > 0 {
			visit(family, values)
		}
	}
	return nil
}

// unsealed returns the secrets that some sessions hold in clear. A node bounds what is read for one run.
func (f Finder) unsealed(ctx context.Context, sessions []futago.JobSession, node futago.FacilityID) (values []string, _ error) {
	for i := range sessions {
		start := &sessions[i]
		if !start.HasEarlierValues() {
			continue
		}
		outputs, err := f.outputs(ctx, start, node)
		if err != nil {
			return nil, err
		}
		values = append(values, secretvar.Unsealed(&start.Unit, append(outputs, start.Given)...)...)
	}
	slices.Sort(values)
	return slices.Compact(values), nil
}

// outputs returns the values of the jobs that find a session's secrets, in all their attempts.
func (f Finder) outputs(ctx context.Context, start *futago.JobSession, node futago.FacilityID) (outputs []map[string]string, _ error) {
	for _, job := range finders(new(secretvar.Declared(start.Unit))) {
		held, errHeld := f.Store.JobOutputs(ctx, start.ID, job, node)
		attempts, err := f.Store.FoundValues(ctx, start.ID, job, node, maxFinders)
		if err := cmp.Or(errHeld, err); err != nil {
			return nil, err
		}
		outputs = slices.Concat(outputs, held, attempts)
	}
	return outputs, nil
}

// OfUnit returns the secrets of a stored unit: its sealed ones, and the passwords in its variables and commands.
// It leaves out those that are so short that any text may contain them.
func (f Finder) OfUnit(u *futago.JobUnit) []string {
	text, _ := json.Marshal(u) // it was decoded from JSON
	literal := slices.DeleteFunc(resource.Secrets(u), credential.IsSealed)
	return slices.DeleteFunc(slices.Concat(f.open(string(text)), secretvar.Unsealed(u), literal), futago.IsSetting)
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
