package runcmd

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

const (
	// maxLive is how many runs are followed at once: a manager has places for 256 streams,
	// and there are other people. What the others write comes when one of these is over.
	maxLive = 32
	// shortRun is how long a run may take before it is followed: the output of shorter ones
	// comes with their results.
	shortRun = 250 * time.Millisecond
	// quietEnd is how long the output of a run that is over may stand still.
	quietEnd = 10 * time.Second
	// lastOutput is how long the output of an ended run may hold back that of later runs.
	lastOutput = 2 * time.Second
	// SlowStart is how long a run waits for its agent before that is worth a line.
	SlowStart = 3 * time.Second
)

// Audience shows the output of runs while they write it.
type Audience struct {
	*cli.Env
	Client *client.Client
	Paper  *paper
	live   map[string]*listener
	places chan struct{}
	late   map[string]bool // runs that have waited long for their agents
}

// listener follows one run.
type listener struct {
	*pen
	stop  context.CancelFunc
	done  chan struct{}
	heard atomic.Int64 // how often something came
	// awaited is set once later runs have waited for this one's output.
	awaited bool

	// What follows is set before done is closed.
	err  error     // why it has ended
	idle time.Time // when it was given up, for the run had not begun
}

func NewAudience(e *cli.Env, c *client.Client) *Audience {
	return &Audience{Env: e, Client: c, Paper: &paper{out: e.Out, err: e.Err}, live: map[string]*listener{}, late: map[string]bool{}, places: make(chan struct{}, maxLive)}
}

// listen follows a run, unless that is done already or there is no place for it. A run that
// does not begin gives its place back.
func (a *Audience) listen(name, prefix string) {
	if a.live[name] != nil {
		return
	}
	select {
	case a.places <- struct{}{}:
	default:
		return
	}
	ctx, stop := context.WithCancel(a.Ctx)
	l := &listener{pen: RunPen(a.Env, a.Paper, name, prefix), stop: stop, done: make(chan struct{})}
	a.live[name] = l
	go func() {
		var state futago.RunState
		late := time.AfterFunc(SlowStart, stop)
		late.Stop() // until it is known that the run waits
		defer func() {
			if stop(); l.err == nil && state == futago.RunStateOrdered {
				l.idle = time.Now()
			}
			<-a.places
			close(l.done)
		}()
		l.err = a.Client.FollowRun(ctx, name, l.place, func(n futago.RunNews) error {
			l.heard.Add(1)
			if state = n.State; state == futago.RunStateOrdered {
				late.Reset(SlowStart)
			} else {
				late.Stop()
			}
			if n.Part != nil {
				l.write(*n.Part)
			}
			return nil
		})
	}()
}

// Attend follows the runs of a session, and reports whether all that was followed has ended.
func (a *Audience) Attend(runs []futago.SessionRun, prefix func(futago.SessionRun) string) (quiet bool) {
	quiet = true
	for _, r := range endedRuns(runs) {
		if l := a.live[r.Run]; l != nil && !l.gaveUp() {
			l.awaitLastOutput()
		} else {
			a.replay(r.Run, prefix(r))
		}
	}
	for _, r := range runs {
		a.listen(r.Run, prefix(r))
		quiet = quiet && a.live[r.Run] != nil
	}
	for name, l := range a.live {
		select {
		case <-l.done:
		default:
			quiet = false
			continue
		}
		if l.end(); l.err != nil {
			a.Paper.Note("%s: %v", name, l.err)
			l.err = nil
		}
		if l.idle.IsZero() {
			continue
		}
		quiet = false
		if !a.late[name] {
			a.late[name] = true
			_, node := futago.CutRunName(name)
			a.Paper.Note("%swaiting for the agent of node %s; see futago agents", l.prefix, node)
		}
		if time.Since(l.idle) > SlowStart { // others have had their turn
			delete(a.live, name)
		}
	}
	return quiet
}

// endedRuns returns the runs that have ended, in that order, so that a job's output precedes its successor's.
func endedRuns(runs []futago.SessionRun) []futago.SessionRun {
	ended := slices.DeleteFunc(slices.Clone(runs), func(r futago.SessionRun) bool { return r.State != futago.JobEnded })
	slices.SortStableFunc(ended, func(a, b futago.SessionRun) int { return a.EndedAt.Compare(b.EndedAt) })
	return ended
}

// gaveUp reports whether the listener has stopped because its run had not begun.
func (l *listener) gaveUp() bool {
	select {
	case <-l.done:
		return !l.idle.IsZero()
	default:
		return false
	}
}

// awaitLastOutput waits for the rest of an ended run's output, once and for at most lastOutput.
func (l *listener) awaitLastOutput() {
	if l.awaited {
		return
	}
	l.awaited = true
	select {
	case <-l.done:
		l.end()
	case <-time.After(lastOutput):
	}
}

// finish shows what is left of the output of a run that is over.
func (a *Audience) finish(r *futago.Run, prefix string) {
	l := a.live[r.Name]
	if l == nil {
		l = &listener{pen: RunPen(a.Env, a.Paper, r.Name, prefix)}
	} else {
		l.settle()
		delete(a.live, r.Name)
	}
	if r.Result != nil {
		for _, p := range r.Result.Kept() {
			l.write(p)
		}
	}
	l.end()
}

// settle waits until all that can still come has come.
func (l *listener) settle() {
	for heard := l.heard.Load(); ; heard = l.heard.Load() {
		select {
		case <-l.done:
			return
		case <-time.After(quietEnd):
			if heard == l.heard.Load() {
				l.stop()
			}
		}
	}
}
