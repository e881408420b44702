package controllerlink_test

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/host/controllerlink"
)

func pair(t *testing.T) (a, b *controllerlink.Conn) {
	t.Helper()
	a, f, err := controllerlink.Pair()
	if err != nil {
		t.Fatal(err)
	}
	b, err = controllerlink.Open(f)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = a.Close() // some tests have closed it
		_ = b.Close()
	})
	return a, b
}

func TestConn_BothWays(t *testing.T) {
	a, b := pair(t)
	pulse := controllerlink.Message{Pulse: &controllerlink.Pulse{Term: 7, Leader: "a", Acting: true, ByPeer: controllerlink.Now()}}
	order := controllerlink.Message{Campaign: &controllerlink.Campaign{Term: 7, Leader: "a", Died: controllerlink.Now()}}
	for _, x := range []struct {
		from, to *controllerlink.Conn
		m        controllerlink.Message
	}{{a, b, pulse}, {b, a, order}, {a, b, order}} {
		if err := x.from.Send(x.m); err != nil {
			t.Fatal(err)
		}
		got, err := x.to.Receive()
		if err != nil {
			t.Fatal(err)
		}
		if d := cmp.Diff(x.m, got); d != "" {
			t.Error(d)
		}
	}
}

// A process that does not read must not stop the one that writes, and what was
// not sent must not spoil what comes after it.
func TestConn_OtherEndDoesNotRead(t *testing.T) {
	a, b := pair(t)
	sent := uint64(0)
	for {
		err := a.Send(controllerlink.Message{Settings: &sent})
		if errors.Is(err, controllerlink.ErrFull) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if sent++; sent > 1<<20 {
			t.Fatal("the link never fills up")
		}
	}
	for want := range sent {
		m, err := b.Receive()
		if err != nil || m.Settings == nil || *m.Settings != want {
			t.Fatalf("message %d: %+v, %v", want, m, err)
		}
	}
	last := uint64(1 << 40)
	if err := a.Send(controllerlink.Message{Settings: &last}); err != nil {
		t.Fatal(err)
	}
	if m, err := b.Receive(); err != nil || *m.Settings != last {
		t.Errorf("%+v, %v", m, err)
	}
}

func TestConn_OtherEndGone(t *testing.T) {
	a, b := pair(t)
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Receive(); err == nil {
		t.Error("Receive returns no error")
	}
	if err := a.Send(controllerlink.Message{Ask: &controllerlink.Ask{}}); err == nil || errors.Is(err, controllerlink.ErrFull) {
		t.Errorf("Send returns %v", err)
	}
}
