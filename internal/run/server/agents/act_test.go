package agents

import (
	"bytes"
	"errors"
	"net"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

func TestAct(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h := newHost(t, w, l, "hosta", "192.0.2.1", "192.0.2.9")
		start := func(node futago.FacilityID) error {
			_, err := l.StartRun(t.Context(), h.Agent, futago.RunStart{Run: "r:" + string(node), Facility: node, Request: "q", Instance: "i"})
			return err
		}
		end := func(node futago.FacilityID) error {
			return l.EndRun(t.Context(), h.Agent, futago.RunResult{Run: "r:" + string(node), Facility: node, Request: "q", End: futago.RunExited})
		}
		check := func(name string, err error, want futago.Code) {
			t.Helper()
			if futago.CodeOf(err) != want {
				t.Errorf("%s: %v, want %q", name, err, want)
			}
		}
		check("not leading", start("A"), futago.CodeUnavailable)
		check("not leading, without output", l.Output(t.Context(), h.Agent, nil), futago.CodeUnavailable)
		l.Begin()
		// A result may come before the first poll to a new leader, and must not be lost.
		check("unknown yet", end("A"), futago.CodeUnavailable)
		h.must()
		check("its own", start("A"), "")
		check("the address that moves", start("X"), "")
		check("another's", start("B"), futago.CodeForbidden)
		check("the end of another's", end("B"), futago.CodeForbidden)
		h.move("192.0.2.1")
		h.must()
		check("a start after the address has moved", start("X"), futago.CodeForbidden)
		check("the end after that", end("X"), "")
		l.End()
		l.Begin() // as another manager, which has not seen it serve the node
		h.must()
		check("the end after a switch", end("X"), "")
		time.Sleep(2*defaultInterval + patience + time.Second)
		l.changes() // it is missed
		check("a start between two late polls", start("A"), futago.CodeUnavailable)
		check("another's, then", start("B"), futago.CodeUnavailable)
		w.started = nil
		h.must()
		check("the end of what it has not started", end("X"), futago.CodeForbidden)
		if len(w.ended) != 2 {
			t.Errorf("%d runs have ended", len(w.ended))
		}
	})
}

func TestAct_Bounds(t *testing.T) {
	l := newWorld().list()
	l.Begin()
	long := strings.Repeat("x", 1<<20)
	for name, err := range map[string]error{
		"run":        l.EndRun(t.Context(), futago.Agent{}, futago.RunResult{Run: long, Request: "q", End: futago.RunExited}),
		"run: it is": l.EndRun(t.Context(), futago.Agent{}, futago.RunResult{Request: "q", End: futago.RunExited}),
		"request":    l.EndRun(t.Context(), futago.Agent{}, futago.RunResult{Run: "r", End: futago.RunExited}),
		"end":        l.EndRun(t.Context(), futago.Agent{}, futago.RunResult{Run: "r", End: "well"}),
		"stream":     l.Output(t.Context(), futago.Agent{}, []futago.OutputPart{{Run: "r", Stream: "stdin"}}),
		"offset":     l.Output(t.Context(), futago.Agent{}, []futago.OutputPart{{Run: "r", Stream: futago.Stdout, Offset: 1<<64 - 1, Data: []byte("ab")}}),
		"data":       l.Output(t.Context(), futago.Agent{}, []futago.OutputPart{{Run: "r", Stream: futago.Stdout, Data: []byte(long)}}),
	} {
		if futago.CodeOf(err) != futago.CodeInvalid || len(err.Error()) > 300 {
			t.Errorf("%s: %v", name, err)
		} else {
			want(t, err.Error(), name)
		}
	}
	_, err := l.StartRun(t.Context(), futago.Agent{}, futago.RunStart{Run: "r"})
	if futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("a start without a request: %v", err)
	}
}

// TestNews_Datagram is for an agent that does not hold its polls.
func TestNews_Datagram(t *testing.T) {
	port, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer port.Close()
	got := func(patience time.Duration) int {
		var b [16]byte
		if err := port.SetReadDeadline(time.Now().Add(patience)); err != nil {
			t.Fatal(err)
		}
		n, err := port.Read(b[:])
		if err == nil && !bytes.Equal(b[:n], []byte{1}) {
			t.Errorf("the datagram is %v", b[:n])
		}
		return n
	}
	at := port.LocalAddr().(*net.UDPAddr).AddrPort()
	w := newWorld()
	l := w.list()
	l.Begin()
	h := newHost(t, w, l, "hosta", "192.0.2.1")
	h.poll.Hold, h.poll.AwakePort = 0, 1
	w.nodes[0].Addresses, w.nodes[0].AwakePort = append(w.nodes[0].Addresses, at.Addr()), at.Port()
	w.nodes[0].Addresses[0], w.nodes[0].Addresses[1] = w.nodes[0].Addresses[1], w.nodes[0].Addresses[0]
	l.News("A")
	if got(10*time.Second) == 0 {
		t.Error("no datagram has come for an agent that does not know the leader")
	}
	h.from = at.Addr()
	h.must()
	for range 100 {
		l.News("A")
	}
	if got(10*time.Second) == 0 {
		t.Error("no datagram has come")
	}
	if got(50*time.Millisecond) != 0 {
		t.Error("a burst made several datagrams")
	}
	h.must() // it has fetched what there was: the next order needs a datagram of its own
	l.News("A")
	if got(10*time.Second) == 0 {
		t.Error("no datagram has come after a poll")
	}
}

func TestDoor(t *testing.T) {
	w := newWorld()
	l := w.list()
	s := &session{from: netip.MustParseAddr("198.51.100.1"), poll: futago.AgentPoll{AwakePort: 24005}}
	want := func(at string) {
		t.Helper()
		if got := l.door(s, "A").String(); got != at {
			t.Errorf("a datagram goes to %s, want %s", got, at)
		}
	}
	want("192.0.2.1:24005") // it comes through NAT, and the node has an address
	w.nodes[0].AwakePort = 4711
	want("192.0.2.1:4711")
	w.nodes[0].Addresses = append(w.nodes[0].Addresses, s.from)
	want("198.51.100.1:4711") // one of its addresses is known to work
	w.nodes = nil
	want("198.51.100.1:24005")
}

// sends plays an agent that follows its orders.
func (h *host) sends(parts ...futago.OutputPart) error {
	return h.l.Output(h.t.Context(), h.Agent, parts)
}

// part is a piece of the output that was ordered by a topic.
func part(order string, offset uint64, data string, last bool) futago.OutputPart {
	return futago.OutputPart{Run: "r", Stream: futago.Stdout, Offset: offset, Data: []byte(data), Last: last, Order: order}
}

// follows begins to follow the output from an offset on. It has what came by then, and
// done why it ended.
func (h *host) follows(from uint64) (text *strings.Builder, done chan error) {
	text, done = &strings.Builder{}, make(chan error, 1)
	go func() {
		done <- h.l.Follow(h.t.Context(), "A", "r", futago.OutputPlace{Stdout: from}, func(p futago.OutputPart) error {
			_, err := text.Write(p.Data)
			return err
		})
	}()
	synctest.Wait()
	return text, done
}

func TestFollow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.must()
		if err := h.sends(part("", 0, "nobody looks", false)); futago.CodeOf(err) != futago.CodeNotFound {
			t.Errorf("the agent goes on for nobody: %v", err)
		}
		answer := h.later()
		first, firstDone := h.follows(0)
		o, err := answer()
		if err != nil || len(o.Topics) != 1 || o.Topics[0].Follow == nil || !o.Topics[0].Follow.Until.Equal(time.Now().Add(followFor)) {
			t.Fatalf("%+v, %v", o, err)
		}
		order := o.Topics[0].Number
		if err := h.sends(part(order, 0, "one ", false), part(order, 4, "two ", false)); err != nil {
			t.Error(err)
		}
		// Another reader makes the agent begin anew: where the one is who has seen least.
		// Nobody reads anything twice, and nobody what comes by the former order alone.
		answer = h.later()
		ahead, aheadDone := h.follows(10)
		again, err := answer()
		if err != nil || again.Topics[0].Number == order || again.Topics[0].Follow.From.Stdout != 8 {
			t.Errorf("%+v, %v", again, err)
		}
		answer = h.later()
		behind, behindDone := h.follows(4)
		again, err = answer()
		if err != nil || again.Topics[0].Follow.From.Stdout != 4 {
			t.Errorf("%+v, %v", again, err)
		}
		if err := h.sends(part(order, 8, "th", false)); err != nil {
			t.Error(err)
		}
		order = again.Topics[0].Number
		if err := h.sends(part(order, 4, "two three ", false)); err != nil {
			t.Error(err)
		}
		// While somebody looks, the agent is asked to go on.
		if o, _ = h.must(); !o.Topics[0].Follow.Until.After(again.Topics[0].Follow.Until) || o.Topics[0].Number != order || o.Topics[0].Follow.From.Stdout != 14 {
			t.Errorf("%+v", o)
		}
		other := part(order, 0, "", true)
		other.Stream = futago.Stderr
		if err := h.sends(part(order, 14, "end", true), other); err != nil {
			t.Error(err)
		}
		if err := errors.Join(<-firstDone, <-aheadDone, <-behindDone); err != nil {
			t.Error(err)
		}
		if d := cmp.Diff([]string{"one two three end", "ree end", "two three end"}, []string{first.String(), ahead.String(), behind.String()}); d != "" {
			t.Error(d)
		}
		if len(l.follows) != 0 {
			t.Error("something is kept")
		}
	})
}

func TestFollow_Ends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h, other := newHost(t, w, l, "hosta", "192.0.2.1"), newHost(t, w, l, "hostb", "192.0.2.2")
		h.must()
		other.must()
		done := make(chan error, 1)
		go func() {
			done <- l.Follow(t.Context(), "A", "r", futago.OutputPlace{}, func(futago.OutputPart) error {
				time.Sleep(time.Minute) // somebody has stopped his terminal
				return nil
			})
		}()
		synctest.Wait()
		if err := other.sends(part("", 0, "forged", false)); futago.CodeOf(err) != futago.CodeForbidden {
			t.Errorf("another agent's output: %v", err)
		}
		o, _ := h.must()
		began := time.Now()
		if err := h.sends(part(o.Topics[0].Number, 0, "a", false), part("", 1, "b", false)); err != nil || time.Since(began) != slowReader {
			t.Errorf("after %s: %v", time.Since(began), err)
		}
		if err := <-done; futago.CodeOf(err) != futago.CodeUnavailable {
			t.Errorf("a slow reader: %v", err)
		}
		go func() {
			done <- l.Follow(t.Context(), "A", "r", futago.OutputPlace{}, func(futago.OutputPart) error { return nil })
		}()
		synctest.Wait()
		l.End()
		if err := <-done; !errors.Is(err, ErrNotLeading) {
			t.Errorf("another leader: %v", err)
		}
	})
}
