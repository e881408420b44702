// Package repair mends one host: it gathers what package recovery has to know, and
// carries out its plans.
package repair

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/diagnosis"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

// Options say which host is mended, and what the operator knows.
type Options struct {
	Config     config.Config
	ConfigFile string // that Config is from
	// Service is that of systemd which runs this host's controller; "" for none.
	Service string

	// Token is a join token, Peer where the other manager's member link is, and
	// Addresses where this host is reached: they replace what is recorded here.
	Token     string
	Peer      string
	Addresses member.Addresses
	// Register takes the place of the present one, as an operator writes it;
	// Password is that of a share's user.
	Register, Password string
	// Lost is the operator's word that what does not answer is lost for good.
	Lost bool
	// ConfirmOff is the other host, if the operator confirms that it is powered off. Its failover
	// groups then start here after a forced takeover.
	ConfirmOff futago.MemberID

	// DryRun ends after the first plan.
	DryRun bool
	// Limit bounds the wait for what mends itself.
	Limit time.Duration
	// Show is told of each new plan, Step of each step that begins.
	Show func(diagnosis.Plan)
	Step func(diagnosis.Step)
	// Confirm asks the operator before the steps of a plan; cluster is its name.
	Confirm func(p diagnosis.Plan, cluster string) error
	// AskToken asks him for a join token, "" when there is nobody to ask.
	AskToken func() (string, error)
}

const (
	// steady is how long a finding must last before it counts for one that does not pass.
	steady = 3 * time.Second
	// lookEvery is the pause between two looks.
	lookEvery = 500 * time.Millisecond
	// tries is how often the same steps are done before it is said that they do not help.
	tries = 2
)

// Mend finds out what is wrong with a host and mends it, failure after failure, until the
// cluster is redundant again. It can be repeated after it broke off at any point. An
// error of CodeUnavailable says that something else is still missing, which Show was told.
func Mend(ctx context.Context, o Options) error {
	if o.Register != "" {
		if _, err := registers.Parse(o.Register); err != nil {
			return err
		}
	}
	if o.Token != "" {
		if _, _, err := member.ReadJoinToken(o.Token); err != nil {
			return err
		}
	}
	if err := o.checkAddresses(); err != nil {
		return err
	}
	m := &mender{host: host{o: o}, done: map[diagnosis.Pattern]int{}}
	for end := time.Now().Add(o.Limit); ; {
		p, name, err := m.diagnose(ctx)
		if err != nil {
			return err
		}
		m.tell(p)
		switch {
		case p.Over():
			return nil
		case o.DryRun && (!p.Passes || m.worthTelling(p)):
			return nil
		case len(p.Steps) > 0:
			if err := m.carryOut(ctx, p, name); err != nil {
				return err
			}
			continue
		case p.Token && o.AskToken != nil:
			if m.o.Token, err = o.AskToken(); err != nil || m.o.Token == "" {
				return errors.Join(missing(), err)
			}
			continue
		case !p.Passes || time.Now().After(end):
			return missing()
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(lookEvery):
		}
	}
}

func missing() error {
	return futago.Errorf(futago.CodeUnavailable, "the cluster is not redundant yet")
}

// mender goes from one finding to the next.
type mender struct {
	host
	pattern diagnosis.Pattern // the last one, which has been there since
	since   time.Time
	told    string // the last finding that Show was told of, at toldAt
	toldAt  time.Time
	seized  bool                      // the election that follows is no reason to do it again
	done    map[diagnosis.Pattern]int // how often its steps were carried out
}

func (m *mender) settled() bool { return time.Since(m.since) >= steady }

// worthTelling reports whether a person should know of something that passes.
func (m *mender) worthTelling(p diagnosis.Plan) bool { return p.Person != "" || m.settled() }

// diagnose looks at everything anew.
func (m *mender) diagnose(ctx context.Context) (p diagnosis.Plan, name string, err error) {
	f, err := m.look(ctx)
	if err != nil {
		return p, "", err
	}
	f.Steady, f.Lost = m.settled(), f.Lost && !m.seized
	p = m.plan(ctx, f)
	if p.Pattern != m.pattern {
		m.pattern, m.since = p.Pattern, time.Now()
		f.Steady = false
		p = m.plan(ctx, f)
	}
	if p.Over() {
		p.Found += m.unused()
	}
	return p, f.Cluster, nil
}

// tell shows a plan: one that passes only when it takes a while, and then its progress.
func (m *mender) tell(p diagnosis.Plan) {
	if p.Passes && (!m.worthTelling(p) || p.Found == m.told || time.Since(m.toldAt) < steady) {
		return
	}
	m.o.Show(p)
	m.told, m.toldAt = p.Found, time.Now()
}

// carryOut does the steps of a plan that the operator agrees to.
func (m *mender) carryOut(ctx context.Context, p diagnosis.Plan, name string) error {
	if m.done[p.Pattern]++; m.done[p.Pattern] > tries {
		return futago.Errorf(futago.CodeInternal, "the same fault returned after %d repairs", tries).WithAction("check futago diag --timeline")
	}
	if err := m.o.Confirm(p, name); err != nil {
		return err
	}
	if p.Pattern == diagnosis.Different {
		if err := m.reseed(ctx); err != nil {
			return err
		}
	}
	for _, s := range p.Steps {
		m.o.Step(s)
		m.seized = m.seized || s.Do == diagnosis.Seize
		err := m.do(ctx, s.Do)
		if err != nil && p.Steps[0].Do == diagnosis.Rest && member.Exists(m.o.Config.DataDir) {
			err = errors.Join(err, m.do(ctx, diagnosis.Resume)) // as it was
		}
		if err != nil {
			return err
		}
	}
	m.since, m.told = time.Now(), ""
	return nil
}
