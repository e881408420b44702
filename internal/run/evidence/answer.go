package evidence

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/consumed"
)

// refusedPause is the time after which an account that the leader has refused is sent again.
const refusedPause = time.Minute

// Managers sends a request until a leader takes or refuses it.
type Managers interface {
	Send(ctx context.Context, path string, in, out any) error
}

// Take notes the lost period that a leader's orders name.
func (j *Journal) Take(o *futago.AgentOrders) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if o.Lost.From.IsZero() || o.Lost.From.Equal(j.lost.From) && o.Lost.Until.Equal(j.lost.Until) {
		return
	}
	j.lost, j.ahead = o.Lost, time.Until(o.Now)
	j.wake()
}

// Taken returns the latest lost period that the agent has been told of.
func (j *Journal) Taken() futago.Period {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.lost
}

// Answer sends the account of each lost period, until ctx is done.
func (j *Journal) Answer(ctx context.Context, m Managers) {
	var again <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			j.mu.Lock()
			j.storeGap()
			j.mu.Unlock()
			return
		case <-j.changed:
		case <-again:
		}
		again = nil
		for _, part := range j.accounts() {
			part.Now = time.Now().UTC()
			if err := m.Send(ctx, Path, part, nil); err != nil {
				if ctx.Err() == nil {
					j.log.Warn("the managers rejected the account of a lost history; retrying", "err", err, "in", refusedPause)
				}
				again = time.After(refusedPause)
				break
			}
		}
	}
}

// accounts returns what the journal has of the lost period, in parts.
func (j *Journal) accounts() (parts []Account) {
	j.mu.Lock()
	defer j.mu.Unlock()
	all := j.read()
	from, until := j.lost.From.Add(-j.ahead), j.lost.Until.Add(-j.ahead) // by this host's clock
	runs := slices.DeleteFunc(all.runs, func(r Run) bool {
		endedBefore := !r.EndedAt.IsZero() && r.EndedAt.Before(from.Add(-Slack))
		return r.Work == "" || endedBefore || r.At.After(j.lost.Until)
	})
	files := slices.DeleteFunc(all.files, func(f File) bool { return f.At.Before(from.Add(-Slack)) || f.At.After(until.Add(Slack)) })
	j.open = map[string]bool{}
	for i := range runs {
		j.open[runs[i].Request] = runs[i].EndedAt.IsZero()
	}
	for part := range slices.Chunk(runs, MaxRecords) {
		parts = append(parts, Account{Lost: j.lost, Runs: part})
	}
	for part := range slices.Chunk(files, MaxRecords) {
		parts = append(parts, Account{Lost: j.lost, Files: part})
	}
	beganBefore := !all.since.IsZero() && !all.since.After(from)
	hasGap := j.isUnreadable || j.gap.After(from.Add(-Slack))
	if beganBefore && !hasGap {
		parts = append(parts, Account{Lost: j.lost, Complete: true})
	}
	return parts
}

// Watching returns a way to the managers that records each file which they take.
func (j *Journal) Watching(m Managers) Managers { return fileRecorder{j, m} }

type fileRecorder struct {
	journal *Journal
	next    Managers
}

func (r fileRecorder) Send(ctx context.Context, path string, in, out any) error {
	err := r.next.Send(ctx, path, in, out)
	holder, answered := out.(*consumed.Holder)
	if err != nil || path != consumed.ReportPath || !answered {
		return err
	}
	var report consumed.Report
	doc, err := json.Marshal(in) // the watches send a type of their own
	if err == nil && json.Unmarshal(doc, &report) == nil && report.Found != nil && !holder.Supersedes(report.Journal) {
		r.journal.Reported(*report.Found)
	}
	return nil
}
