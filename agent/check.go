package agent

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// checkTimeout bounds each step of a check.
const checkTimeout = 10 * time.Second

// Step is one thing that must work for an agent to be of use.
type Step struct {
	Name, Detail string
	Err          error
	note         bool
}

// Note reports whether a step that has not failed needs the reader's attention.
func (s Step) Note() bool { return s.note }

// Check walks the agent's way to its orders, manager by manager, and reports each step. The
// error is the first one that keeps the agent from its work; that one manager of several
// does not answer is none.
func Check(ctx context.Context, c config.Agent, report func(Step)) error {
	id, up, err := connect(c)
	if err != nil {
		report(Step{Name: "enrolled", Err: err})
		return err
	}
	report(enrolled(ctx, id, up))
	up.Close()
	k := &check{c: c, id: id, report: report}
	managers := c.Managers
	if len(managers) == 0 {
		managers = id.Managers()
	}
	for _, manager := range managers {
		k.manager(ctx, manager)
	}
	if k.leader == "" && k.named != "" && !slices.Contains(managers, k.named) {
		k.manager(ctx, k.named) // the leader's own address, which a standby has named
	}
	if k.leader == "" {
		if k.failed == nil {
			k.failed = futago.Errorf(futago.CodeUnavailable, "none of the managers leads").WithAction("see futago status on a manager's host")
		}
		return k.failed
	}
	k.failed = nil
	before, _, _ := ReadStatus(c.DataDir)
	if k.facilities(ctx) && c.Hold > 0 {
		k.stale = before.PolledAt
	}
	s, running, _ := ReadStatus(c.DataDir) // one that cannot be read does not run
	running = running || journal.InUse(c.DataDir)
	k.running(ctx, &s, running)
	k.awake(ctx, s, running)
	return k.failed
}

// enrolled briefly asks the leader whether it still accepts the identity. Later steps explain a missing reply.
func enrolled(ctx context.Context, id *identity.Identity, up *uplink.Uplink) Step {
	const attempts, timeout = 3, time.Second
	s := Step{Name: "enrolled", Detail: fmt.Sprintf("as %s, until %s", id.Name(), id.Until().Local().Format(time.DateOnly))}
	for range attempts {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		s.Err = probe(ctx, up)
		cancel()
		if s.Err == nil || futago.CodeOf(s.Err) == futago.CodeUnauthorized {
			return s
		}
	}
	return Step{Name: s.Name, Detail: s.Detail + "; no leader has confirmed that yet", note: true}
}

// probe sends no output of no run, which changes nothing.
func probe(ctx context.Context, up *uplink.Uplink) error {
	return up.Try(ctx, "/agent/v1/runs/output", []futago.OutputPart{}, nil, 0)
}

type check struct {
	c      config.Agent
	id     *identity.Identity
	report func(Step)
	leader string
	named  string // as the leader, by a standby
	failed error  // the first
	// optional says that a step may fail: behind NAT, the managers' own addresses follow the outside ones.
	optional bool
	// stale is the time of the last answered poll, if the leader has since answered any that it held.
	stale time.Time
}

// step does one thing within its time, reports it, and returns whether it worked.
func (k *check) step(ctx context.Context, name string, do func(context.Context) (string, error)) bool {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	detail, err := do(ctx)
	if err != nil && k.optional {
		k.report(Step{Name: name, Detail: "not needed while " + k.leader + " reaches the leader: " + err.Error(), note: true})
		return false
	}
	k.report(Step{Name: name, Detail: detail, Err: err})
	if k.failed == nil {
		k.failed = err
	}
	return err == nil
}

// proxy returns the proxy on the way to a manager, nil for none.
func (k *check) proxy(manager string) *url.URL {
	if u, err := k.c.ProxyURL(); u != nil || err != nil {
		return u
	}
	u, _ := http.ProxyFromEnvironment(&http.Request{URL: &url.URL{Scheme: "https", Host: manager}})
	return u
}

func (k *check) manager(ctx context.Context, manager string) {
	first, what := manager, "its API port"
	proxy := k.proxy(manager)
	if proxy != nil {
		first, what = proxy.Host, "the proxy's port"
		if proxy.Port() == "" {
			first = net.JoinHostPort(proxy.Hostname(), map[string]string{"http": "80", "https": "443"}[proxy.Scheme])
		}
	}
	host, _, _ := net.SplitHostPort(first) // it has been checked
	var conn net.Conn
	k.optional = k.leader != "" && len(k.c.Managers) == 0
	ok := k.step(ctx, "resolve "+host, func(ctx context.Context) (string, error) {
		all, err := net.DefaultResolver.LookupHost(ctx, host)
		if err != nil {
			return "", futago.Errorf(futago.CodeNotFound, "%s does not resolve to an address", host).WithAction("correct the name in the configuration, or this host's DNS").Wrap(err)
		}
		return strings.Join(all, ", "), nil
	}) && k.step(ctx, "TCP "+first, func(ctx context.Context) (_ string, err error) {
		began := time.Now()
		if conn, err = new(net.Dialer).DialContext(ctx, "tcp", first); err != nil {
			return "", futago.Errorf(futago.CodeUnavailable, "no connection to %s", first).
				WithAction("check that it is running, and that firewalls let this host reach %s", what).Wrap(err)
		}
		return fmt.Sprintf("in %s, from %s", time.Since(began).Round(100*time.Microsecond), conn.LocalAddr()), nil
	})
	k.optional = false
	if !ok {
		return
	}
	defer conn.Close()
	if proxy == nil && !k.step(ctx, "TLS "+manager, func(ctx context.Context) (string, error) { return k.tls(ctx, conn, manager) }) {
		return
	}
	k.step(ctx, "authenticate "+manager, func(ctx context.Context) (string, error) { return k.authenticate(ctx, manager) })
}

func (k *check) tls(ctx context.Context, conn net.Conn, manager string) (string, error) {
	t := tls.Client(conn, k.id.TLS())
	err := t.HandshakeContext(ctx)
	if _, ok := errors.AsType[*futago.Error](err); ok || err == nil {
		return "it is a manager of this agent's cluster", err
	}
	return "", futago.Errorf(futago.CodeUnavailable, "%s did not complete a manager's TLS handshake", manager).
		WithAction("check that this is the managers' API port, and that no proxy intercepts TLS").Wrap(err)
}

func (k *check) authenticate(ctx context.Context, manager string) (string, error) {
	up := k.uplink(manager)
	defer up.Close()
	err := probe(ctx, up)
	if futago.CodeOf(err) == futago.CodeNotLeader {
		k.named = up.Manager()
		return "the certificate is valid; it is the standby, and only the leader checks the enrolment", nil
	}
	if err != nil {
		return "", err
	}
	k.leader = manager
	return "it knows this agent, and leads", nil
}

func (k *check) uplink(manager string) *uplink.Uplink {
	proxy, _ := k.c.ProxyURL() // it has been checked
	return uplink.New(uplink.Options{Managers: []string{manager}, TLS: k.id.TLS(), Proxy: proxy})
}

// facilities looks which nodes the agent serves, and at the clock. It reports whether the leader
// has prompted the running agent.
func (k *check) facilities(ctx context.Context) bool {
	var o futago.AgentOrders
	k.step(ctx, "facilities", func(ctx context.Context) (_ string, err error) {
		up := k.uplink(k.leader)
		defer up.Close()
		if o, err = trial(ctx, k.c, up); err != nil {
			return "", err
		}
		if o.Registers != "" {
			return o.Problem, nil
		}
		if len(o.Facilities) == 0 {
			return "", futago.Errorf(futago.CodeNotFound, "this agent serves no node: %s", o.Problem)
		}
		return fmt.Sprint(o.Facilities), nil
	})
	if len(o.Facilities) > 0 && o.Problem != "" {
		k.report(Step{Name: "facilities", Detail: o.Problem, note: true})
	}
	if o.Now.IsZero() {
		return false
	}
	s := Step{Name: "clock", Detail: "in sync with the managers"}
	if off := time.Since(o.Now); off.Abs() > clockTolerance {
		way := "ahead of"
		if off < 0 {
			way = "behind"
		}
		// It keeps nobody from work.
		s.Err = futago.Errorf(futago.CodeInvalid, "this host's clock is %s %s the managers'", off.Abs().Round(time.Second), way).
			WithAction("synchronise it (NTP): times in results are wrong")
	}
	k.report(s)
	return o.Prompted
}

// clockTolerance is how wrong a clock may be before somebody should set it.
const clockTolerance = 10 * time.Second

// running looks whether the agent itself gets its orders: it may have begun with another
// configuration or certificate. A poll may fail now and then.
func (k *check) running(ctx context.Context, s *Status, running bool) {
	if !running { // normal before the installation
		k.report(Step{Name: "agent", Detail: "not running; start it with futago agent install", note: true})
		return
	}
	k.step(ctx, "agent", func(ctx context.Context) (string, error) {
		for k.trouble(s) != "" {
			select {
			case <-ctx.Done():
				return "", futago.Errorf(futago.CodeUnavailable, "running, but %s", k.trouble(s)).WithAction("if the problem remains, restart it")
			case <-time.After(lookAgain):
			}
			if now, _, err := ReadStatus(k.c.DataDir); err == nil {
				*s = now
			}
		}
		return "running; its last poll was answered at " + s.PolledAt.Local().Format(time.TimeOnly), nil
	})
}

// trouble says why the running agent gets no orders, "" if it does.
func (k *check) trouble(s *Status) string {
	switch {
	case s.ID != "" && s.ID != k.id.ID():
		return "with the identity of an earlier enrolment"
	case s.Error != "":
		return "its polls fail: " + s.Error
	case s.PolledAt.IsZero():
		return "no leader has answered its polls"
	case s.PolledAt.Equal(k.stale):
		return "it does not respond to the leader: it hangs, has lost its connection, uses an earlier enrolment or cannot write to " + k.c.DataDir
	}
	return ""
}

// lookAgain is the time between two looks at the agent's status.
const lookAgain = 100 * time.Millisecond

// awake sends the running agent a datagram as managers do.
func (k *check) awake(ctx context.Context, s Status, running bool) {
	switch {
	case k.c.Hold > 0:
		k.report(Step{Name: "awake", Detail: "not needed with long polls"})
		return
	case !running:
		k.report(Step{Name: "awake", Detail: "skipped: the agent is not running", note: true})
		return
	}
	k.step(ctx, "awake", func(ctx context.Context) (string, error) {
		if s.AwakePort == 0 {
			return "", futago.Errorf(futago.CodeUnavailable, "the agent listens on no UDP port, so orders wait for up to %s", k.c.Interval.D()).
				WithAction("choose a free awake_port and restart the agent")
		}
		conn, err := new(net.Dialer).DialContext(ctx, "udp", fmt.Sprintf("127.0.0.1:%d", s.AwakePort))
		if err != nil {
			return "", err
		}
		defer conn.Close()
		if _, err := conn.Write([]byte{1}); err != nil {
			return "", err
		}
		for now := s; now.Awakes == s.Awakes; now, _, _ = ReadStatus(k.c.DataDir) {
			select {
			case <-ctx.Done():
				return "", futago.Errorf(futago.CodeUnavailable, "the agent does not receive datagrams on UDP port %d", s.AwakePort).
					WithAction("restart it; orders wait for up to %s meanwhile", k.c.Interval.D())
			case <-time.After(lookAgain):
			}
		}
		return fmt.Sprintf("the agent polls when a datagram arrives on UDP port %d; allow it from the managers", s.AwakePort), nil
	})
	k.report(Step{Name: "awake", Detail: "tested only from this host, not from the leader: a firewall may still drop it", note: true})
}
