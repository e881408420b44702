package resource

import (
	"context"
	"errors"
	"net/netip"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// answers reports whether a host has an address: it refuses a connection then.
func answers(t *testing.T, from *lab.Host, a netip.Addr) bool {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	c, err := from.DialContext(ctx, "tcp", netip.AddrPortFrom(a, 7).String())
	if err == nil {
		err = c.Close()
	}
	return err == nil || errors.Is(err, unix.ECONNREFUSED)
}

// An address of a group answers until the end of the right to it and no longer, beside those
// of other groups; and another host that has it is told.
func TestAddress(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b", "c"}})
	host := func(name, addr string) (r Resource, do func(func() error) error) {
		r = open(t, futago.GroupResource{Address: &futago.GroupAddress{Address: netip.MustParsePrefix(addr)}}, nil)
		return r, l.Host(name).Do
	}
	first, a := host("a", "10.77.0.100/24")
	second, _ := host("a", "10.77.0.101/24")
	other, b := host("b", "10.77.0.100/24")
	start := func(r Resource) func() error { return func() error { return r.Start(patient(t, 20*time.Second)) } }
	first.(Leased).Hold(controllerlink.Now().After(time.Minute))
	second.(Leased).Hold(controllerlink.Now().After(time.Minute))
	for _, r := range []Resource{first, second} {
		if err := a(start(r)); err != nil {
			t.Fatal(err)
		}
	}
	for _, addr := range []string{"10.77.0.100", "10.77.0.101"} {
		if !answers(t, l.Host("c"), netip.MustParseAddr(addr)) {
			t.Errorf("nobody answers at %s", addr)
		}
	}
	other.(Leased).Hold(controllerlink.Now().After(time.Minute))
	wantError(t, b(start(other)), futago.CodeConflict, "another host has 10.77.0.100")

	if err := a(func() error { return second.Stop(t.Context()) }); err != nil {
		t.Fatal(err)
	}
	if answers(t, l.Host("c"), netip.MustParseAddr("10.77.0.101")) || !answers(t, l.Host("c"), netip.MustParseAddr("10.77.0.100")) {
		t.Error("not the one address alone has gone")
	}
	for _, r := range []Resource{first, other} {
		if err := map[Resource]func(func() error) error{first: a, other: b}[r](func() error { return r.Stop(t.Context()) }); err != nil {
			t.Error(err)
		}
	}
}

// Without a renewal the kernel falls silent at the end of the right, and the address comes
// back with the next right.
func TestAddress_Lease(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "c"}})
	addr := netip.MustParsePrefix("10.77.0.100/24")
	r := open(t, futago.GroupResource{Address: &futago.GroupAddress{Address: addr}}, nil)
	on := l.Host("a").Do
	const right = 3 * time.Second
	r.(Leased).Hold(controllerlink.Now().After(right))
	if err := on(func() error { return r.Start(patient(t, 20*time.Second)) }); err != nil {
		t.Fatal(err)
	}
	if !answers(t, l.Host("c"), addr.Addr()) {
		t.Fatal("nobody answers")
	}
	time.Sleep(right)
	if answers(t, l.Host("c"), addr.Addr()) {
		t.Error("the kernel answers after the end of the right")
	}
	until(t, "it answers again", func() bool {
		_ = on(func() error { r.(Leased).Hold(controllerlink.Now().After(time.Minute)); return nil })
		return answers(t, l.Host("c"), addr.Addr())
	})
	if err := on(func() error { return r.Stop(t.Context()) }); err != nil {
		t.Fatal(err)
	}
}

// A start that comes when the right has nearly ended waits for the next one, and no other host
// has to take over.
func TestAddress_LateRight(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	addr := netip.MustParsePrefix("10.77.0.100/24")
	r := open(t, futago.GroupResource{Address: &futago.GroupAddress{Address: addr}}, nil)
	r.(Leased).Hold(controllerlink.Now())
	time.AfterFunc(100*time.Millisecond, func() { r.(Leased).Hold(controllerlink.Now().After(time.Minute)) })
	for _, f := range []func() error{
		func() error { return r.Start(patient(t, 20*time.Second)) },
		func() error { return r.Stop(t.Context()) },
	} {
		if err := l.Host("a").Do(f); err != nil {
			t.Error(err)
		}
	}
}

// An address that somebody has configured here is not the group's: it is refused, and there is
// nothing to stop.
func TestAddress_Configured(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	addr := netip.MustParsePrefix("10.77.0.100/24")
	if err := l.Host("a").Interface("eth0").AddAddr(addr); err != nil {
		t.Fatal(err)
	}
	r := open(t, futago.GroupResource{Address: &futago.GroupAddress{Address: addr}}, nil)
	r.(Leased).Hold(controllerlink.Now().After(time.Minute))
	wantError(t, l.Host("a").Do(func() error { return r.Start(patient(t, 20*time.Second)) }), futago.CodeConflict, "configured", "the group adds it")
	if err := l.Host("a").Do(func() error { return r.Stop(t.Context()) }); err != nil {
		t.Error(err)
	}
	if !answers(t, l.Host("a"), addr.Addr()) {
		t.Error("it has gone")
	}
}
