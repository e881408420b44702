package lab_test

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/nftables"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
)

// answers checks whether a host gets an answer from an address, through its
// kernel's own resolution. A wanted answer is waited for long, an unwanted one
// for a moment.
func answers(t *testing.T, step string, from *lab.Host, address string, want bool) {
	t.Helper()
	patience := 100 * time.Millisecond
	if want {
		patience = 10 * time.Second
	}
	if got := asked(t, from, address, patience); got != want {
		t.Errorf("%s: %s answers: %v", step, address, got)
	}
}

func asked(t *testing.T, from *lab.Host, address string, patience time.Duration) bool {
	t.Helper()
	deadline := time.Now().Add(patience)
	for time.Now().Before(deadline) {
		c, err := from.DialContext(t.Context(), "udp", net.JoinHostPort(address, "7"))
		if errors.Is(err, unix.ENETUNREACH) {
			return false
		}
		if err != nil {
			t.Fatal(err)
		}
		// Nobody listens there: a host that gets the datagram refuses it.
		_, werr := c.Write([]byte("?"))
		_ = c.SetReadDeadline(time.Now().Add(20 * time.Millisecond))
		_, rerr := c.Read(make([]byte, 1))
		c.Close()
		if errors.Is(werr, unix.ECONNREFUSED) || errors.Is(rerr, unix.ECONNREFUSED) {
			return true
		}
	}
	return false
}

func do(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestSecondNetwork(t *testing.T) {
	fabrics(t, func(t *testing.T, fab lab.Fabric) {
		l := lab.New(t, lab.Config{Fabric: fab, Second: []string{"a", "b"}})
		a, b := l.Host("a"), l.Host("b")
		first, second := b.Addr().String(), b.Interface("eth1").Addr().String()
		want := func(step string, one, two bool) {
			t.Helper()
			answers(t, step, a, first, one)
			answers(t, step, a, second, two)
		}
		want("whole", true, true)
		answers(t, "from d1, which is not on that network", l.Host("d1"), second, false)
		do(t, l.On("eth1").Cut("a", "b"))
		want("second cut", true, false)
		do(t, l.On("eth0").Cut("a", "b"))
		do(t, l.On("eth1").Heal("a", "b"))
		want("first cut", false, true)
		do(t, l.HealAll())
		want("healed", true, true)
		do(t, l.Isolate("b"))
		want("isolated", false, false)
		do(t, l.Rejoin("b"))
		want("back", true, true)
		if err := l.On("eth1").Cut("a", "d1"); err == nil {
			t.Error("a link was cut that does not exist")
		}
	})
	if _, err := lab.Open(lab.Config{Second: []string{"a", "z"}}); err == nil {
		t.Error("an unknown host is on the second network")
	}
}

// carrier reads the state that the host itself sees.
func carrier(t *testing.T, i *lab.Interface) (state string) {
	t.Helper()
	err := i.Host().Do(func() error {
		link, err := netlink.LinkByName(i.Name())
		if err == nil {
			state = link.Attrs().OperState.String()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return state
}

func TestInterfaceState(t *testing.T) {
	fabrics(t, func(t *testing.T, fab lab.Fabric) {
		l := lab.New(t, lab.Config{Fabric: fab, Hosts: []string{"a", "b"}})
		eth0 := l.Host("b").Interface("eth0")
		both := []string{eth0.Addr().String(), eth0.Addr6().String()}
		for _, step := range []struct {
			name     string
			off, on  func() error
			seenDown string
		}{
			{"unplugged", eth0.Unplug, eth0.Plug, "down"},
			{"taken down", eth0.Down, eth0.Up, "down"},
		} {
			if err := step.off(); err != nil {
				t.Fatal(err)
			}
			until(t, "the host sees it "+step.name, func() bool { return strings.HasSuffix(carrier(t, eth0), step.seenDown) })
			answers(t, step.name, l.Host("a"), both[0], false)
			if err := step.on(); err != nil {
				t.Fatal(err)
			}
			for _, address := range both {
				answers(t, "no longer "+step.name, l.Host("a"), address, true)
			}
		}
	})
}

func TestFlap(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b"}})
	eth0 := l.Host("b").Interface("eth0")
	var seen int
	updates, done := make(chan netlink.LinkUpdate, 100), make(chan struct{})
	defer close(done)
	if err := l.Host("b").Do(func() error { return netlink.LinkSubscribe(updates, done) }); err != nil {
		t.Fatal(err)
	}
	if err := eth0.Flap(t.Context(), 3, 5*time.Millisecond, 5*time.Millisecond); err != nil {
		t.Fatal(err)
	}
	was := true
	for seen < 3 {
		select {
		case u := <-updates:
			up := u.Flags&unix.IFF_RUNNING != 0
			if was && !up {
				seen++
			}
			was = up
		case <-time.After(10 * time.Second):
			t.Fatalf("the host saw the carrier go %d times of 3", seen)
		}
	}
	answers(t, "after the flaps", l.Host("a"), eth0.Addr().String(), true)
}

// neighbour is the hardware address that a host's kernel has for an address.
func neighbour(t *testing.T, h *lab.Host, address string) (mac string) {
	t.Helper()
	err := h.Do(func() error {
		all, err := netlink.NeighList(0, netlink.FAMILY_ALL)
		for _, n := range all {
			if n.IP.String() == address && n.HardwareAddr != nil {
				mac = n.HardwareAddr.String()
			}
		}
		return err
	})
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	return mac
}

var floating4, floating6 = netip.MustParsePrefix("10.77.0.100/24"), netip.MustParsePrefix("fd77::100/64")

// Floating addresses are found by asking, and a host that has an old answer
// goes on using it: that is what announcements are for.
func TestFloatingAddressIsResolved(t *testing.T) {
	fabrics(t, func(t *testing.T, fab lab.Fabric) {
		l := lab.New(t, lab.Config{Fabric: fab})
		a, b, d1 := l.Host("a"), l.Host("b"), l.Host("d1")
		for _, p := range []netip.Prefix{floating4, floating6} {
			address := p.Addr().String()
			answers(t, "before anybody has it", d1, address, false)
			do(t, a.Interface("eth0").AddAddr(p))
			answers(t, "once a has it", d1, address, true)
			if got, want := neighbour(t, d1, address), a.Interface("eth0").MAC().String(); got != want {
				t.Errorf("%s is at %s, not at a's %s", address, got, want)
			}
			do(t, a.Interface("eth0").DelAddr(p))
			do(t, b.Interface("eth0").AddAddr(p))
			if got, want := neighbour(t, d1, address), a.Interface("eth0").MAC().String(); got != want {
				t.Errorf("moved without a word, %s is at %s, not still at a's %s", address, got, want)
			}
		}
	})
}

// A host that lost its power comes back without what its processes had added.
func TestPowerOffForgets(t *testing.T) {
	l := lab.New(t, lab.Config{})
	a, d1 := l.Host("a"), l.Host("d1")
	do(t, a.Interface("eth0").AddAddr(floating4))
	do(t, a.Interface("eth0").AddAddr(floating6))
	var tables []*nftables.Table
	list := func() error {
		c, err := nftables.New()
		if err == nil {
			tables, err = c.ListTables()
		}
		return err
	}
	do(t, a.Do(func() error {
		c, err := nftables.New()
		if err != nil {
			return err
		}
		c.AddTable(&nftables.Table{Name: "some", Family: nftables.TableFamilyIPv4})
		return c.Flush()
	}))
	if do(t, a.Do(list)); len(tables) != 1 {
		t.Fatalf("%d tables", len(tables))
	}
	if err := a.PowerOff(); err != nil {
		t.Fatal(err)
	}
	if err := a.PowerOn(); err != nil {
		t.Fatal(err)
	}
	if do(t, a.Do(list)); len(tables) != 0 {
		t.Errorf("table %s is still there", tables[0].Name)
	}
	for address, want := range map[string]bool{floating4.Addr().String(): false, floating6.Addr().String(): false, a.Addr().String(): true, a.Addr6().String(): true} {
		answers(t, "after the power cut", d1, address, want)
	}
}
