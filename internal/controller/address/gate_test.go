package address

import (
	"encoding/binary"
	"errors"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// A process that is held up while it tells the kernel of a deadline has told it a
// time that is too long. The kernel must not keep it.
func TestGate_HeldUp(t *testing.T) {
	const right = 10 * time.Second
	for name, pause := range map[string]time.Duration{"within the time": time.Second, "beyond the time": 2 * right} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			var calls, heldUpAt, lost atomic.Int64 // the clock jumps at that call
			now := func() controllerlink.Instant {
				if calls.Add(1) == heldUpAt.Load() {
					lost.Store(int64(pause))
				}
				return controllerlink.Now().After(time.Duration(lost.Load()))
			}
			a := s.mustOpen("a", Options{Now: now})
			g := a.gate
			for call := range int64(4) {
				lost.Store(0)
				until := controllerlink.Now().After(right)
				heldUpAt.Store(calls.Load() + 1 + call)
				err := g.open(until, g.order())
				if lost.Load() == 0 {
					heldUpAt.Store(0) // it looked at the clock less often than that
				}
				end := until.Sub(now())
				if left := s.kernelLeft(a); left > max(end, 0) {
					t.Errorf("held up at look %d: the kernel answers for %s, the right ends in %s", call, left, end)
				}
				if lost.Load() > int64(right) && err == nil && call < 2 {
					t.Errorf("held up at look %d: no error", call)
				}
				if err := g.shut(); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// The kernel's answers to a change for which nobody waited are not taken for those
// to the next one.
func TestGate_LateAnswers(t *testing.T) {
	s := newSite(t)
	a := s.mustOpen("a", Options{})
	g := a.gate
	g.kernel.Lock()
	defer g.kernel.Unlock()
	g.patience = -time.Second
	g.conn.CreateTable(g.rules[0].table) // which exists
	if err := g.commit(); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	g.patience = defaultPatience
	if err := g.empty(); err != nil {
		t.Error(err)
	}
}

// kernelLeft is how long the kernel answers for the addresses yet.
func (s site) kernelLeft(h *holderOn) (left time.Duration) {
	s.t.Helper()
	h.gate.kernel.Lock()
	defer h.gate.kernel.Unlock()
	for _, r := range h.gate.rules {
		for _, set := range r.sets {
			elements, err := h.gate.conn.GetSetElements(set)
			if err != nil {
				s.t.Fatal(err)
			}
			for _, e := range elements {
				left = max(left, e.Expires)
			}
		}
	}
	return left
}

// Every change in the kernel makes others who list its rules start again, so a
// hundred calls a second must not be a hundred changes.
func TestHold_FewChanges(t *testing.T) {
	s := newSite(t)
	a := s.mustOpen("a", Options{})
	a.mustTake(t, lease)
	first := s.generation("a")
	calls := 0
	for end := time.Now().Add(2 * lease); time.Now().Before(end); calls++ {
		a.Hold(controllerlink.Now().After(lease))
		time.Sleep(100 * time.Microsecond)
	}
	if changes := s.generation("a") - first; changes < 1 || changes > 60 {
		t.Errorf("%d calls made %d changes", calls, changes)
	}
}

// generation counts the changes of a host's nftables.
func (s site) generation(host string) (id uint32) {
	s.t.Helper()
	err := s.Host(host).Do(func() error {
		req := nl.NewNetlinkRequest(unix.NFNL_SUBSYS_NFTABLES<<8|unix.NFT_MSG_GETGEN, 0)
		req.AddData(&nl.Nfgenmsg{})
		replies, err := req.Execute(unix.NETLINK_NETFILTER, 0)
		if err != nil {
			return err
		}
		attrs, err := nl.ParseRouteAttr(replies[0][nl.SizeofNfgenmsg:])
		for _, a := range attrs {
			if a.Attr.Type == unix.NFTA_GEN_ID {
				id = binary.BigEndian.Uint32(a.Value)
			}
		}
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return id
}

func TestGateError(t *testing.T) {
	for errno, want := range map[unix.Errno]futago.Code{
		unix.EPERM: futago.CodeForbidden, unix.EPROTONOSUPPORT: futago.CodeIncompatible,
		unix.EOPNOTSUPP: futago.CodeIncompatible, unix.EAFNOSUPPORT: futago.CodeIncompatible, unix.EIO: futago.CodeInternal,
	} {
		if err := gateError(errno); futago.CodeOf(err) != want {
			t.Errorf("%v: %v", errno, err)
		}
	}
}
