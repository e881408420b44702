package health_test

import (
	"context"
	"net/netip"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/health"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/probes/disk"
	"github.com/futago/futago/probes/icmp"
	"github.com/futago/futago/probes/link"
	"github.com/futago/futago/probes/tcp"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

// TestChecker_RealHost breaks a host in several ways, and wants only the check to
// fail that is about it.
func TestChecker_RealHost(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "router", "dns"}})
	a := l.Host("a")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ip := func(command string) {
		t.Helper()
		_, err := a.Run(t.Context(), lab.Proc{Path: "ip", Args: strings.Fields(command)})
		must(err)
	}
	ip("link add wire0 type veth peer name wire1")
	ip("address add 10.88.0.1/24 dev wire0")
	ip("link set wire0 up")
	ip("link set wire1 up")
	data, err := a.FaultyDisk()
	must(err)

	onHost := func(look func(context.Context) error) func(context.Context) error {
		return func(ctx context.Context) error { return a.Do(func() error { return look(ctx) }) }
	}
	nic := link.Probe{Addresses: []netip.Addr{netip.MustParseAddr("10.88.0.1")}}
	changes := make(chan futago.CheckStatus, 100)
	h, _ := run(t, health.Options{
		Checks: []health.Check{
			{Name: "disk", Interval: 200 * time.Millisecond, Timeout: 2 * time.Second, Failures: 2, Look: (&disk.Probe{Dir: data.Path()}).Look},
			{Name: "outside", Interval: 200 * time.Millisecond, Timeout: 2 * time.Second, Failures: 2, Look: health.Quorum(1,
				onHost(icmp.Probe{Address: l.Addr("router")}.Look),
				onHost(tcp.Probe{Address: l.Host("dns").AddrPort(53), Host: true}.Look))},
			{Name: "interface", Interval: time.Hour, Failures: 2, Look: onHost(nic.Look)}, // events are faster
		},
		Changed: func(s futago.CheckStatus) { changes <- s },
	})
	ctx, cancel := context.WithCancel(t.Context())
	watched := make(chan error, 1)
	go func() {
		watched <- a.Do(func() error { return nic.Watch(ctx, func(err error) { h.Push("interface", err) }) })
	}()
	defer func() {
		cancel()
		if err := <-watched; err != nil {
			t.Error(err)
		}
	}()
	next := func() futago.CheckStatus {
		t.Helper()
		select {
		case s := <-changes:
			return s
		case <-time.After(30 * time.Second):
			tier.Missedf(t, "nothing changes: %+v", h.Statuses())
			return futago.CheckStatus{}
		}
	}
	for range 3 {
		if s := next(); s.State != futago.CheckOK {
			t.Fatalf("to begin with: %+v", s)
		}
	}
	for _, step := range []struct {
		check, says string
		harm, mend  func()
	}{
		{
			"disk", data.Path() + " has not answered for ",
			func() { must(data.Set(lab.DiskFault{Hang: true})) },
			func() { must(data.Set(lab.DiskFault{})) },
		},
		{
			"outside", "0 of 2 targets answer, and 1 must: 10.77.0.11 did not answer within ",
			func() { must(l.Isolate("a")) },
			func() { must(l.Rejoin("a")) },
		},
		{"interface", "interface wire0 has no carrier", func() { ip("link set wire1 down") }, nil},
	} {
		step.harm()
		if s := next(); s.Name != step.check || s.State != futago.CheckFailing || !strings.Contains(s.Detail, step.says) {
			t.Fatalf("%s: got %+v", step.check, s)
		}
		if step.mend == nil {
			break
		}
		step.mend()
		if s := next(); s.Name != step.check || s.State != futago.CheckOK {
			t.Fatalf("%s is mended: got %+v", step.check, s)
		}
	}
}
