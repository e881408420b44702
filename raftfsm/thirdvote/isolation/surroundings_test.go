package isolation

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// lookVar has the test binary look around and print what it sees: a look uses many
// threads, and only a process of its own has them all on one host of a lab.
const lookVar = "FUTAGO_TEST_LOOK"

// seen is what it prints.
type seen struct {
	Peer     Presence
	Floating bool
	Outside  string
}

// sights are what to look at.
type sights struct {
	Peer     []string
	Floating []netip.Addr
	Targets  []string
	Quorum   int
}

func TestMain(m *testing.M) {
	if text := os.Getenv(lookVar); text != "" {
		printSights(text)
		return
	}
	lab.Main(m, goleak.Find)
}

func printSights(text string) {
	var s sights
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		panic(err)
	}
	n := &Network{Peer: func() []string { return s.Peer }, Floating: s.Floating, Targets: s.Targets, Quorum: s.Quorum}
	ctx, cancel := context.WithTimeout(context.Background(), 300*time.Millisecond)
	defer cancel()
	var out seen
	out.Peer, out.Floating = n.Around(ctx)
	ctx, cancel = context.WithTimeout(context.Background(), 300*time.Millisecond)
	defer cancel()
	if err := n.Outside(ctx); err != nil {
		out.Outside = err.Error()
	}
	b, err := json.Marshal(out)
	if err != nil {
		panic(err)
	}
	fmt.Fprintln(os.Stdout, string(b))
}

// from looks around on a host.
func from(t *testing.T, h *lab.Host, s sights) (out seen) {
	t.Helper()
	b, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	text, err := h.Run(t.Context(), lab.Proc{Path: exe, Env: []string{lookVar + "=" + string(b)}})
	if err != nil {
		t.Fatal(err, text)
	}
	if err := json.Unmarshal([]byte(text), &out); err != nil {
		t.Fatal(err, text)
	}
	return out
}

func TestNetwork_Around(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b", "w"}})
	a, b, w := l.Host("a"), l.Host("b"), l.Host("w")
	paths := sights{Peer: []string{b.AddrPort(7701).String(), b.AddrPort(7700).String()}, Targets: []string{w.Addr().String()}}
	want := func(what string, s sights, peer Presence, floating bool) {
		t.Helper()
		if got := from(t, a, s); got.Peer != peer || got.Floating != floating || got.Outside != "" {
			t.Errorf("%s: %+v", what, got)
		}
	}
	want("nothing runs there", paths, Stopped, false)
	want("never joined", sights{Targets: paths.Targets}, Silent, false)
	want("no name server", sights{Peer: []string{"b.example:7701"}, Targets: paths.Targets}, Present, false)

	api, err := b.Listen(t.Context(), "tcp", paths.Peer[1])
	if err != nil {
		t.Fatal(err)
	}
	want("it listens on one path", paths, Present, false)
	if err := api.Close(); err != nil {
		t.Fatal(err)
	}

	// A manager that hangs, until its queue is full: the host says nothing.
	release := full(t, a, b, 7701)
	want("it hangs", sights{Peer: paths.Peer[:1], Targets: paths.Targets}, Present, false)
	release()

	here, there := paths, paths
	here.Floating, there.Floating = []netip.Addr{a.Addr()}, []netip.Addr{a.Addr(), w.Addr6()}
	want("this host has the floating address", here, Stopped, false)
	want("another one has it", there, Stopped, true)

	if err := l.Cut("a", "b"); err != nil {
		t.Fatal(err)
	}
	want("cut apart", paths, Silent, false)
	if err := l.Isolate("a"); err != nil {
		t.Fatal(err)
	}
	if got := from(t, a, paths); got.Peer != Silent || !strings.Contains(got.Outside, "0 of 1 targets answer") {
		t.Errorf("cut off: %+v", got)
	}
}

// full makes a port whose queue of connections is full, as that of a process that
// hangs comes to be.
func full(t *testing.T, from, at *lab.Host, port uint16) (release func()) {
	t.Helper()
	var fds []int
	socket := func(h *lab.Host, use func(fd int, at unix.Sockaddr) error) {
		t.Helper()
		if err := h.Do(func() error {
			fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
			if err != nil {
				return err
			}
			fds = append(fds, fd)
			return use(fd, &unix.SockaddrInet4{Port: int(port), Addr: at.Addr().As4()})
		}); err != nil {
			t.Fatal(err)
		}
	}
	socket(at, func(fd int, a unix.Sockaddr) error {
		if err := unix.Bind(fd, a); err != nil {
			return err
		}
		return unix.Listen(fd, 0)
	})
	for range 3 {
		socket(from, func(fd int, a unix.Sockaddr) error {
			if err := unix.Connect(fd, a); err != unix.EINPROGRESS {
				return err
			}
			return nil
		})
	}
	time.Sleep(50 * time.Millisecond)
	return func() {
		for _, fd := range fds {
			_ = unix.Close(fd)
		}
	}
}

func TestNetwork_Outside_Quorum(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b", "w"}})
	a, b, w := l.Host("a"), l.Host("b"), l.Host("w")
	targets := []string{w.Addr().String(), b.AddrPort(22).String(), "10.77.0.99"} // a refusal is an answer, too
	for quorum, want := range map[int]string{0: "", 2: "", 3: "2 of 3 targets answer, and 3 must: 10.77.0.99"} {
		if got := from(t, a, sights{Targets: targets, Quorum: quorum}); got.Outside != want && (want == "" || !strings.Contains(got.Outside, want)) {
			t.Errorf("quorum %d: %+v", quorum, got)
		}
	}
}

func TestNetwork_Check(t *testing.T) {
	// ICMP needs privileges.
	tier.Lab(t)
	n := &Network{Peer: func() []string { return []string{"localhost:7701"} }}
	if err := n.Check(t.Context()); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), "health.targets") {
		t.Error(err)
	}
	n.Targets = []string{"192.0.2.1"}
	if err := n.Check(t.Context()); err != nil {
		t.Error(err)
	}
	if n.known["localhost:7701"] == nil {
		t.Error("the address is not remembered")
	}
}
