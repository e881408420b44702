package integration_test

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// startsFile, in the lab's scratch directory, gets a line from each command when it starts:
// the name of its run.
const startsFile = "starts"

// Parts of commands. A gated one goes on when the file is there that is called as its
// session is.
const (
	counted = `echo "$FUTAGO_RUN" >>"$` + rig.DirVariable + `/` + startsFile + `"; echo "begun $FUTAGO_RUN"; `
	gated   = `while [ ! -e "$` + rig.DirVariable + `/gate-$FUTAGO_SESSION" ]; do sleep 0.05; done; `
	done    = `echo "done $FUTAGO_RUN"`
)

// fleet is a site with agents, and knows what their hosts have really started.
type fleet struct {
	*site
	operator *client.Client // finds the leader
}

// newFleet makes a site whose lab has hosts for agents beside the usual ones.
func newFleet(t *testing.T, o rig.Options, hosts ...string) *fleet {
	t.Helper()
	o.Lab.Hosts = append([]string{"a", "b", "w", "d1"}, hosts...)
	f := &fleet{site: newSite(t, o)}
	var err error
	f.operator, err = client.New(client.Config{
		Addresses: []string{f.Lab.Host("a").AddrPort(7700).String(), f.Lab.Host("b").AddrPort(7700).String()}, CA: f.CA(), Token: f.token,
		Timeout: 3 * time.Second, Dial: f.Lab.Host("d1").DialContext,
	})
	f.must(err)
	t.Cleanup(f.operator.Close)
	return f
}

// staff makes each host a node that is called as the host is, and starts an agent there.
func (f *fleet) staff(configure func(*config.Agent), hosts ...string) {
	f.t.Helper()
	for _, h := range hosts {
		f.node(futago.Node{ID: futago.FacilityID(h), HostNames: []string{h}, Addresses: []netip.Addr{f.Lab.Host(h).Addr()}})
		f.Enrol(h, configure)
		f.start(h)
	}
	for _, h := range hosts {
		f.serves(h, futago.FacilityID(h))
	}
}

// sub runs a part of the test, which is what fails then.
func (f *fleet) sub(name string, do func(t *testing.T)) {
	whole := f.t
	whole.Run(name, func(t *testing.T) {
		f.t = t
		defer func() { f.t = whole }()
		do(t)
	})
}

// do asks the managers until the leader answers, and fails the test when that refuses.
func (f *fleet) do(method, path string, in, out any) {
	f.t.Helper()
	if method == http.MethodGet { // a standby may not have heard of it yet
		path += map[bool]string{false: "?", true: "&"}[strings.Contains(path, "?")] + "consistency=strong"
	}
	key := make([]byte, 16)
	_, _ = rand.Read(key) // never fails
	f.Await(time.Minute, method+" "+path, func() error {
		err := f.operator.Do(f.t.Context(), method, path, hex.EncodeToString(key), in, out)
		if slices.Contains(final, futago.CodeOf(err)) {
			f.t.Fatalf("%s %s: %v", method, path, err)
		}
		return err
	})
}

// final are the codes of refusals that no time changes.
var final = []futago.Code{futago.CodeInvalid, futago.CodeNotFound, futago.CodeConflict, futago.CodeForbidden, futago.CodeUnauthorized}

func (f *fleet) node(n futago.Node) {
	f.t.Helper()
	n.Platform = cmp.Or(n.Platform, futago.PlatformLinux)
	f.do(http.MethodPut, "/api/v1/nodes/"+string(n.ID), n, nil)
}

func (f *fleet) scope(id futago.FacilityID, nodes []string) {
	f.t.Helper()
	s := futago.Scope{ID: id}
	for _, n := range nodes {
		s.Nodes = append(s.Nodes, futago.FacilityID(n))
	}
	f.do(http.MethodPut, "/api/v1/scopes/"+string(id), s, nil)
}

// agents returns what the managers say of each agent, by its name.
func (f *fleet) agents() map[string]futago.AgentStatus {
	f.t.Helper()
	var list []futago.AgentStatus
	f.do(http.MethodGet, "/api/v1/agents", nil, &list)
	all := map[string]futago.AgentStatus{}
	for _, a := range list {
		all[a.Name] = a
	}
	return all
}

// serves waits until an agent serves exactly these nodes.
func (f *fleet) serves(agent string, nodes ...futago.FacilityID) {
	f.t.Helper()
	f.Await(time.Minute, fmt.Sprintf("%s serves %v", agent, nodes), func() error {
		if a := f.agents()[agent]; !slices.Equal(a.Serves, nodes) {
			return fmt.Errorf("it serves %v: %s", a.Serves, a.Problem)
		}
		return nil
	})
}

// begin makes a unit of jobs and starts a session of it.
func (f *fleet) begin(u futago.JobUnit) (session string) {
	f.t.Helper()
	f.do(http.MethodPut, client.JobsPath+"/"+string(u.ID), u, nil)
	var s struct{ ID string }
	f.do(http.MethodPost, client.SessionsPath, map[string]any{"unit": u.ID}, &s)
	return s.ID
}

func (f *fleet) session(id string) (s futago.SessionDetail) {
	f.t.Helper()
	f.do(http.MethodGet, client.SessionsPath+"/"+id, nil, &s)
	return s
}

// ended waits until a session has ended.
func (f *fleet) ended(id string, limit time.Duration) (s futago.SessionDetail) {
	f.t.Helper()
	f.require(limit, "the end of session "+id, func() error {
		if s = f.session(id); s.Whole.State != futago.JobEnded {
			return fmt.Errorf("it waits for %+v", waits(s.Whole))
		}
		return nil
	})
	return s
}

// each calls do for a job of a session and all in it.
func each(t futago.SessionTree, do func(futago.SessionTree)) {
	do(t)
	for _, j := range t.Jobs {
		each(j, do)
	}
}

func waits(t futago.SessionTree) (list []futago.JobWait) {
	each(t, func(j futago.SessionTree) { list = append(list, j.Waits...) })
	return list
}

// open lets the gated commands of a session go on.
func (f *fleet) open(session string) {
	f.t.Helper()
	f.must(os.WriteFile(f.Scratch("gate-"+session), nil, 0o600))
}

// starts is how often each run has started, as its host tells.
func (f *fleet) starts() map[string]int {
	f.t.Helper()
	b, err := os.ReadFile(f.Scratch(startsFile))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		f.t.Fatal(err)
	}
	n := map[string]int{}
	for run := range strings.Lines(string(b)) {
		n[strings.TrimSpace(run)]++
	}
	return n
}

// started waits until a run of a session's job has started.
func (f *fleet) started(session, job string) {
	f.t.Helper()
	f.Await(30*time.Second, "the start of "+job, func() error {
		for run := range f.starts() {
			if strings.HasPrefix(run, session+"~"+job+"~") {
				return nil
			}
		}
		return errors.New("not yet")
	})
}

// errAudit is found by [fleet.audit].
var errAudit = errors.New("what the managers say is not what has happened")

// audit holds what the managers say of every run against what its host has started: once
// when it has ended, never when it certainly did not start, and once at the most when
// nobody knows, with what is known. Of a run that came to its own end all output is there.
func (f *fleet) audit() error {
	f.t.Helper()
	starts := f.starts()
	var wrong []string
	var all, unknown int
	for q := (futago.RunQuery{Limit: futago.MaxPage}); ; {
		var p futago.RunPage
		f.do(http.MethodGet, fmt.Sprintf("%s?limit=%d&before=%d", client.RunsPath, q.Limit, q.Before), nil, &p)
		for _, r := range p.Runs {
			all++
			n := starts[r.Name]
			delete(starts, r.Name)
			bad := ""
			switch r.State {
			case futago.RunStateEnded:
				if n == 1 && r.Result.End == futago.RunExited {
					bad = f.complete(r.Name)
				}
				if n != 1 {
					bad = "has ended"
				}
			case futago.RunStateExpired, futago.RunStateRefused, futago.RunStateStopped:
				if n != 0 {
					bad = "certainly did not start"
				}
			case futago.RunStateIndeterminate:
				unknown++
				if n > 1 || r.Result == nil || r.Result.Detail == "" {
					bad = "may have run, and there is no evidence"
				}
			default:
				bad = "is " + string(r.State)
			}
			if bad != "" {
				wrong = append(wrong, fmt.Sprintf("%s %s: %d starts, %+v", r.Name, bad, n, r.RunRecord))
			}
		}
		if q.Before = p.Next; q.Before == 0 {
			break
		}
	}
	for _, run := range slices.Sorted(maps.Keys(starts)) {
		wrong = append(wrong, fmt.Sprintf("%s: %d starts, and nobody has ordered it", run, starts[run]))
	}
	f.t.Logf("%d runs, of %d nobody knows", all, unknown)
	if len(wrong) > 0 {
		return fmt.Errorf("%w:\n%s", errAudit, strings.Join(wrong, "\n"))
	}
	return nil
}

// complete says what is missing of a run's output.
func (f *fleet) complete(run string) string {
	f.t.Helper()
	var r futago.Run
	f.do(http.MethodGet, client.RunsPath+"/"+run, nil, &r)
	if out := string(r.Result.Stdout.Tail); !strings.HasPrefix(out, "begun "+run+"\n") || !strings.HasSuffix(out, "done "+run+"\n") {
		return fmt.Sprintf("has written %q", out)
	}
	return ""
}
