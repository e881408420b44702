package runservice

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/run/server/remote"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/task"
)

// peerOutput is where the leader has the standby follow a run.
const peerOutput = "/peer/v1/runs/output"

const (
	// followLook is the time between two looks at the state of a run that is followed.
	followLook = 250 * time.Millisecond
	// followRest is how long an agent that has sent output may be silent after the end of a
	// run: it sends what it still has several times a second.
	followRest = 3 * time.Second
	// followStall is how long the standby may take nothing.
	followStall = 30 * time.Second
)

// FollowRun implements [service.Runs]. Output comes to the leader alone, so that a
// standby has it from there.
func (s Service) FollowRun(ctx context.Context, name string, from futago.OutputPlace, take func(futago.RunNews) error) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	leader, ok := replica.Raft.Leader()
	switch {
	case !ok:
		return futago.Errorf(futago.CodeUnavailable, "there is no leader, and only the leader receives output").WithAction("see futago status")
	case leader != s.Env.Member:
		return s.followAt(ctx, replica, leader, peerOutput+"?"+url.Values{
			"run": {name}, "stdout": {strconv.FormatUint(from.Stdout, 10)}, "stderr": {strconv.FormatUint(from.Stderr, 10)},
		}.Encode(), take)
	}
	f := runFollower{service: s, name: name, place: from, take: take, finder: runsecrets.Finder{Replica: replica}}
	return s.OfLeader(f.run(ctx))
}

// runFollower follows one run at the leader.
type runFollower struct {
	service Service
	name    string
	place   futago.OutputPlace // what take has had
	told    futago.RunState
	take    func(futago.RunNews) error

	finder    runsecrets.Finder
	secrets   runlog.Secrets
	secretsAt time.Time // when they were read
	filter    runlog.Filter
}

func (f *runFollower) run(ctx context.Context) error {
	for ctx.Err() == nil {
		state, err := f.look(ctx)
		switch {
		case err != nil:
			return err
		case state.Over():
			return f.rest(ctx)
		case state == futago.RunStateGranted:
			if err := f.live(ctx); err != nil {
				return err
			}
		}
		task.Sleep(ctx, followLook)
	}
	return ctx.Err()
}

// look returns the run's state, and tells of a new one. The last one comes after all output.
func (f *runFollower) look(ctx context.Context) (futago.RunState, error) {
	if err := f.service.Leads(); err != nil {
		return "", err
	}
	batch, node := futago.CutRunName(f.name)
	p, err := f.service.Runs(ctx, futago.RunQuery{Batch: batch, Facility: node, Limit: 1})
	switch {
	case err != nil:
		return "", err
	case node == "" || len(p.Runs) == 0:
		return "", futago.Errorf(futago.CodeNotFound, "run %q does not exist", f.name).WithAction("see futago runs")
	}
	state := p.Runs[0].State
	if state != f.told && !state.Over() {
		f.told = state
		err = f.take(futago.RunNews{State: state})
	}
	return state, err
}

// live passes what the agent sends until it has no more, or is not heard after the end.
func (f *runFollower) live(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	parts, done := make(chan futago.OutputPart), make(chan error, 1)
	if err := f.readSecrets(ctx); err != nil {
		return err
	}
	from := f.place
	if !f.secrets.None() { // the place may be inside one
		from = futago.OutputPlace{}
	}
	_, node := futago.CutRunName(f.name)
	go func() {
		done <- f.service.liveOutput(ctx, node, f.name, from, func(p futago.OutputPart) error {
			select {
			case parts <- p:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		})
	}()
	look := time.NewTicker(followLook)
	defer look.Stop()
	var last time.Time // when output came, or the end was seen
	for over, rest := false, followLook; ; {
		select {
		case p := <-parts:
			last, rest = time.Now(), followRest
			if err := f.passMasked(ctx, p); err != nil {
				return err
			}
		case err := <-done:
			return err
		case <-look.C:
			if over && time.Since(last) > rest {
				return nil
			}
			state, err := f.look(ctx)
			if err != nil {
				return err
			}
			if state.Over() && !over {
				over, last = true, time.Now()
			}
		}
	}
}

// readSecrets keeps up with the secrets that other jobs of the run's session find.
func (f *runFollower) readSecrets(ctx context.Context) (err error) {
	if time.Since(f.secretsAt) > followLook {
		f.secretsAt = time.Now()
		f.secrets, err = f.finder.Named(ctx, f.name)
	}
	return err
}

// passMasked passes a part from the agent, except an end that may be the start of a secret.
func (f *runFollower) passMasked(ctx context.Context, p futago.OutputPart) error {
	if err := f.readSecrets(ctx); err != nil {
		return err
	}
	for _, safe := range f.filter.Pass(f.secrets, p) {
		if err := f.pass(safe); err != nil {
			return err
		}
	}
	return nil
}

func (f *runFollower) pass(p futago.OutputPart) error {
	if f.place.Pass(&p); len(p.Data) == 0 {
		return nil
	}
	return f.take(futago.RunNews{Part: &p})
}

// rest passes what the result has and the agent did not send, and tells of the end.
func (f *runFollower) rest(ctx context.Context) error {
	r, err := f.service.Run(ctx, f.name)
	if err != nil {
		return err
	}
	if r.Result != nil {
		for _, p := range r.Result.Kept() {
			if err := f.pass(p); err != nil {
				return err
			}
		}
	}
	return f.take(futago.RunNews{State: r.State})
}

// peerNews is a line of the leader's answer to the standby.
type peerNews struct {
	futago.RunNews
	Error *link.Error `json:"error,omitempty"`
}

// followAt follows a run at the leader, as long as that is the leader.
func (s Service) followAt(ctx context.Context, replica *task.Replica, leader futago.MemberID, path string, take func(futago.RunNews) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		for now := leader; now == leader && ctx.Err() == nil; task.Sleep(ctx, followLook) {
			now, _ = replica.Raft.Leader()
		}
	}()
	body, err := s.Fetch(ctx, leader, path)
	if err != nil {
		return err
	}
	defer body.Close()
	for d := json.NewDecoder(body); ; {
		var n peerNews
		if err := d.Decode(&n); err != nil {
			return futago.Errorf(futago.CodeUnavailable, "manager %s is no longer the leader, or does not answer", leader).WithAction("follow the run again").Wrap(err)
		}
		if n.Error != nil {
			return n.Error.Err()
		}
		if err := take(n.RunNews); err != nil || n.State.Over() && n.State != "" {
			return err
		}
	}
}

func (s Service) answerOutput(w http.ResponseWriter, r *http.Request) {
	q, rc := r.URL.Query(), http.NewResponseController(w)
	tell := func(n peerNews) error {
		return errors.Join(rc.SetWriteDeadline(time.Now().Add(followStall)), json.NewEncoder(w).Encode(n), rc.Flush())
	}
	var from futago.OutputPlace
	var errs [2]error
	from.Stdout, errs[0] = strconv.ParseUint(q.Get("stdout"), 10, 64)
	from.Stderr, errs[1] = strconv.ParseUint(q.Get("stderr"), 10, 64)
	err := cmp.Or(errs[0], errs[1], s.Leads())
	if err == nil {
		err = s.FollowRun(r.Context(), q.Get("run"), from, func(n futago.RunNews) error { return tell(peerNews{RunNews: n}) })
	}
	if err != nil {
		_ = tell(peerNews{Error: link.ErrorOf(err)}) // the asker sees a broken answer
	}
}

// liveOutput streams the output of a run from the executor that it was assigned to.
func (s Service) liveOutput(ctx context.Context, node futago.FacilityID, name string, from futago.OutputPlace, take func(futago.OutputPart) error) error {
	if replica, err := s.Env.Replica(); err == nil {
		run, _ := replica.Machine.OpenRun(name)
		if l := s.Term(); l != nil && run.Agent == remote.Agent {
			return l.Remote.Follow(ctx, name, from, take)
		}
	}
	return s.Agents.Follow(ctx, node, name, from, take)
}

// Queries returns the handlers that answer the standby, by path.
func (s Service) Queries() serve.Handlers { return serve.Handlers{peerOutput: s.answerOutput} }
