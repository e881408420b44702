package integration_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/sampler"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/failover/template"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// service is a file server in a failover group, on a cluster whose hosts both run groups. A
// client on d1 uses it all the time.
type service struct {
	*site
	group  futago.Group
	dir    string // of its data, which both hosts have
	server netip.AddrPort
	client *fileClient
	asked  *sampler.Sampler // who has its address
}

// serviceAddress is the group's, beside those of the hosts.
var serviceAddress = netip.MustParsePrefix("10.77.0.100/24")

// alone is a resource that everything else of the group comes after. It cannot run on two
// hosts at once, and notes it when somebody tries.
func (s *service) alone() futago.GroupResource {
	const script = `exec flock --nonblock --conflict-exit-code 9 %[1]s/lock sh -c 'echo "$(date +%%T.%%N) $FUTAGO_HOST" >>%[1]s/ran; exec sleep infinity' ||
		{ echo "$(date +%%T.%%N) $FUTAGO_HOST" >>%[1]s/twice; exit 1; }`
	return futago.GroupResource{Name: "alone", Exec: &futago.GroupExec{Async: true, Start: strings.TrimPrefix(fmt.Sprintf(script, s.notes()), "exec ")}}
}

func (s *service) notes() string { return filepath.Join(s.Lab.Dir(), "notes") }

// newService makes the cluster and starts a group from a template, with monitors at lookPace. What
// else the group needs is prepared before it starts.
func newService(t *testing.T, k template.Kind, prepare ...func(*service)) *service {
	t.Helper()
	s := &service{site: newSite(t, rig.Options{Heartbeat: *groupHeartbeat})}
	s.dir = filepath.Join(s.Lab.Dir(), "shared")
	s.must(errors.Join(os.Mkdir(s.dir, 0o755), os.Mkdir(s.notes(), 0o755)))
	text, err := template.Write(k, template.Values{Name: "files", Address: serviceAddress, Directory: s.dir, User: "root"})
	s.must(err)
	s.group, err = yamljson.ReadOne[futago.Group](text)
	s.must(err)
	s.group.StopWithin = futago.Duration(*groupStopWithin)
	for i := range s.group.Resources {
		if r := &s.group.Resources[i]; len(r.After) == 0 {
			r.After = []string{"alone"}
		}
	}
	s.group.Resources = append(s.group.Resources, s.alone())
	for i := range s.group.Monitors {
		s.group.Monitors[i].Interval, s.group.Monitors[i].Timeout = lookPace()
	}
	for _, host := range []string{"a", "b"} {
		s.StartGroups(host)
	}
	for _, f := range prepare {
		f(s)
	}
	s.put()
	return s
}

// put sets the group's definition.
func (s *service) put() {
	s.t.Helper()
	c := s.Client(s.leads())
	defer c.Close()
	s.must(c.Do(s.t.Context(), http.MethodPut, client.GroupsPath+"/"+s.group.Name, "", s.group, nil))
}

// status is what a manager says of the group.
func (s *service) status(host string) (futago.GroupStatus, error) {
	c := s.Client(host)
	defer c.Close()
	list, err := c.Groups(s.t.Context())
	if err != nil {
		return futago.GroupStatus{}, err
	}
	i := slices.IndexFunc(list, func(g futago.GroupStatus) bool { return g.Name == s.group.Name })
	if i < 0 {
		return futago.GroupStatus{}, errors.New("there is no such group")
	}
	return list[i], nil
}

// runs waits until the group runs, as a manager says, on the host that is named or on any, and
// returns where.
func (s *service) runs(asked, want string, limit time.Duration) (host string) {
	s.t.Helper()
	s.Await(limit, "the group runs on "+want, func() error {
		g, err := s.status(asked)
		if err != nil {
			return err
		}
		host = string(g.State.Host)
		if phase := g.Whole(); phase != futago.GroupRunning || want != "" && host != want {
			return fmt.Errorf("it is %s on %q: %s (%s)", phase, host, g.Problem, g.State.Why)
		}
		return nil
	})
	return host
}

// serves waits until the client is served again after a moment.
func (s *service) serves(after time.Time, limit time.Duration) {
	s.t.Helper()
	s.Await(limit, "the client is served", func() error {
		at, why := s.client.served()
		if at.After(after) {
			return nil
		}
		return fmt.Errorf("last at %s: %w", at.Format(time.TimeOnly), why)
	})
}

// operate says a person's word.
func (s *service) operate(w futago.GroupWord) {
	s.t.Helper()
	s.Await(20*time.Second, string(w.Verb), func() error {
		c := s.Client(s.leads())
		defer c.Close()
		err := c.OperateGroup(s.t.Context(), s.group.Name, "", w)
		if futago.CodeOf(err) == futago.CodeConflict {
			return nil // nothing to do
		}
		return err
	})
}

// uses starts a client, and asks all the time who has the group's address.
func (s *service) uses(port uint16, open func(context.Context) (session, error)) {
	s.t.Helper()
	s.server = netip.AddrPortFrom(serviceAddress.Addr(), port)
	s.client = startFileClient(s.t, open)
	var err error
	s.asked, err = sampler.Neighbours(s.t.Context(), sampler.Config{
		Lab: s.Lab, Client: "d1", Address: serviceAddress.Addr(), Every: askEvery, Limit: math.MaxInt64,
	})
	s.must(err)
}

// waits has another client connect, say nothing and wait for the server. The returned call
// waits until that client has noticed that the server is another one.
func (s *service) waits() (notices func()) {
	s.t.Helper()
	conn, err := s.Lab.Host("d1").DialContext(s.t.Context(), "tcp", s.server.String())
	s.must(err)
	s.Await(10*time.Second, "the group knows the client", func() error {
		list, err := filepath.Glob(filepath.Join(s.dir, ".*", "connections"))
		if err != nil || len(list) != 1 {
			return fmt.Errorf("files %v: %w", list, err)
		}
		b, err := os.ReadFile(list[0])
		if err == nil && !strings.Contains(string(b), conn.LocalAddr().String()) {
			err = fmt.Errorf("%s is not in %s", conn.LocalAddr(), b)
		}
		return err
	})
	return func() {
		s.t.Helper()
		s.must(conn.SetReadDeadline(time.Now().Add(10 * time.Second)))
		if _, err := conn.Read(make([]byte, 1)); errors.Is(err, os.ErrDeadlineExceeded) {
			s.t.Error("a client that waits for an answer does not notice that its server has moved")
		}
		_ = conn.Close()
	}
}

// never checks at the end that no two hosts ran the group, or had its address, at once,
// and that no write was lost.
func (s *service) never() {
	s.t.Helper()
	s.client.stop()
	if err := s.client.lost(); err != nil {
		s.t.Errorf("the client: %v", err)
	}
	if b, err := os.ReadFile(filepath.Join(s.notes(), "twice")); !errors.Is(err, os.ErrNotExist) {
		ran, _ := os.ReadFile(filepath.Join(s.notes(), "ran")) // for people
		s.t.Errorf("the group was started on a second host while it ran on another (%v):\n%s\nall starts:\n%s", err, b, ran)
	}
	r, err := s.asked.Stop()
	s.must(err)
	for _, o := range r.Overlaps() {
		s.t.Errorf("two hosts had the address: %s", o)
	}
	s.t.Logf("two holders of the address for %s would have been seen", r.Resolution().Round(time.Millisecond))
}

// auditIfLate checks the invariants of a test that a missed deadline ends early. Defer it.
func (s *service) auditIfLate() {
	if s.t.Skipped() {
		s.never()
	}
}
