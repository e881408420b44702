package dial

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"testing"
)

func TestBook_OutlastsDNSAndRestart(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	path, loopback := filepath.Join(t.TempDir(), File), netip.MustParseAddr("127.0.0.1")
	noDNS := net.Dialer{Resolver: &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("no name server")
	}}}
	connect := func(b *Book, host string) error {
		c, err := b.Via(noDNS)(t.Context(), "tcp4", net.JoinHostPort(host, port))
		if err != nil {
			return err
		}
		return c.Close()
	}

	first := Open(path)
	err = connect(first, "localhost")
	if err != nil || first.Address("localhost") != loopback {
		t.Fatalf("it learned %v, want %v: %v", first.Address("localhost"), loopback, err)
	}
	first.set("peer.test", loopback)
	if err := first.Save([]string{"peer.test", "new.test", "192.0.2.1", ""}); err != nil {
		t.Fatal(err)
	}

	second := Open(path)
	names := second.Reload()
	if want := []string{"new.test", "peer.test"}; !slices.Equal(names, want) {
		t.Errorf("the stored names are %v, want %v", names, want)
	}
	for name, lookup := range map[string]func(context.Context, string, string) ([]netip.Addr, error){
		"fails": noDNS.Resolver.LookupNetIP,
		"hangs": func(context.Context, string, string) ([]netip.Addr, error) {
			<-t.Context().Done()
			return nil, t.Context().Err()
		},
	} {
		b := Open(path)
		b.lookup = lookup
		if err := connect(b, "peer.test"); err != nil {
			t.Errorf("DNS %s: %v", name, err)
		}
	}
	if connect(second, "new.test") == nil {
		t.Error("it connected to a name that it never knew")
	}

	second.lookup = func(context.Context, string, string) ([]netip.Addr, error) {
		return []netip.Addr{netip.MustParseAddr("127.0.0.2")}, nil
	}
	for !second.resolves(t.Context(), "peer.test", loopback) {
		t.Log("the lookup was late")
	}
	if second.Address("peer.test").IsValid() {
		t.Error("it keeps an address that DNS no longer gives")
	}
}
