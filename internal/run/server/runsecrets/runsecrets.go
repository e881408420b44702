// Package runsecrets finds the secrets that a run's output may hold.
//
// An agent gets and masks only the secrets that its run uses. But a job can print any secret of its
// session, as from a file that another job has written. So a manager masks those before it stores
// output, and again when it shows output, because the session may have found further ones since.
package runsecrets

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/credential"
	"github.com/futago/futago/internal/text/lazy"
)

// maxFinders is how many runs of a job that finds secrets are read: the newest on the node of the output, and as many on any node.
const maxFinders = 100

// sealedValue finds a sealed text. The braces of the first group mark one that is embedded in another text.
var sealedValue = lazy.MustCompile(`(\{\{)?(` + futago.SealedPrefix + `[A-Za-z0-9+/]+)`)

// Finder reads the secrets of runs from a replica.
type Finder struct{ *task.Replica }

// Of returns the masker for the output of a run, which must be as it is stored.
func (f Finder) Of(ctx context.Context, run *futago.Run) (runlog.Secrets, error) {
	values, err := f.Values(ctx, run)
	return runlog.NewSecrets(values), err
}

// Named is Of for a run that is yet to be read. One that does not exist has no secrets.
func (f Finder) Named(ctx context.Context, name string) (runlog.Secrets, error) {
	run, err := f.stored(ctx, name)
	if err != nil {
		return runlog.Secrets{}, err
	}
	return f.Of(ctx, &run)
}

func (f Finder) stored(ctx context.Context, name string) (futago.Run, error) {
	run, err := f.Store.Run(ctx, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return futago.Run{}, nil
	}
	return run, err
}

// ToStore returns a result as it may enter the log. Standard output stays as it is if apply must
// search it for the job's variables, and is then masked only when it is shown.
func (f Finder) ToStore(ctx context.Context, r futago.RunResult) (futago.RunResult, error) {
	if len(r.Stdout.Tail)+len(r.Stderr.Tail)+len(r.Detail) == 0 {
		return r, nil
	}
	run, err := f.stored(ctx, r.Run)
	if err != nil {
		return r, err
	}
	secrets, err := f.Of(ctx, &run)
	if err != nil {
		return r, err
	}
	masked := *secrets.Result(&r)
	if runoutput.HasPatterns(&run.Batch.Order) && r.Captured == nil {
		masked.Stdout = r.Stdout
	}
	return masked, nil
}

// Values returns the secrets of a stored run's order and node, and of all sessions that have the same root as its own.
func (f Finder) Values(ctx context.Context, run *futago.Run) ([]string, error) {
	order := run.Batch.Order
	order.Input = "" // input may be any text, such as a script
	node, _ := f.Machine.Index().Node(run.Facility)
	holders := []any{order, node.Variables}
	sessions, err := f.family(ctx, order.Session)
	if err != nil {
		return nil, err
	}
	values, err := f.unsealed(ctx, sessions, run.Facility)
	if err != nil {
		return nil, err
	}
	values = append(values, runlog.UnsealedOf(&run.Batch.Order)...)
	for i := range sessions {
		start := &sessions[i]
		holders = append(holders, start)
		for _, job := range finders(&start.Unit) {
			found, err := f.Store.FoundValues(ctx, start.ID, job, run.Facility, maxFinders)
			if err != nil {
				return nil, err
			}
			holders = append(holders, found)
		}
	}
	text, err := json.Marshal(holders)
	values = append(values, f.open(string(text))...)
	slices.Sort(values)
	return slices.Compact(values), err
}

// Text returns a text with the secrets of a session masked. If they cannot be read, all of it is masked.
func (f Finder) Text(ctx context.Context, session, text string) string {
	values, err := f.Values(ctx, &futago.Run{Batch: futago.RunBatch{Order: futago.RunOrder{Session: session}}})
	if err != nil {
		return futago.Masked
	}
	return runoutput.NewMasker(values).Text(text)
}

// finders returns the jobs of a unit that find secret variables in their output.
func finders(u *futago.JobUnit) []futago.JobID {
	jobs := map[futago.JobID]bool{}
	for _, v := range u.Variables {
		if v.Job != "" && v.Type == futago.JobTypeSecret {
			jobs[v.Job] = true
		}
	}
	return slices.Collect(maps.Keys(jobs))
}

// open returns the secrets of jobs that are sealed in a text. What cannot be opened has reached no agent either.
func (f Finder) open(text string) (values []string) {
	for _, m := range sealedValue().FindAllStringSubmatch(text, -1) {
		plain, err := f.Keys.Open(futago.Secret(m[2]))
		plain, ofJobs := strings.CutPrefix(plain, kinds.JobSecretPrefix)
		isSetting := m[1] != "" && len(plain) < credential.MinLength // such as USE_TOKEN=1
		if err == nil && ofJobs && !isSetting {
			values = append(values, plain, bytetext.Decode(plain))
		}
	}
	return values
}
