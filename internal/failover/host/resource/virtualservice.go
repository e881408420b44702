package resource

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/moby/ipvs"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/host/pool"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// virtualService is a service in the kernel's IPVS table, with its real servers. The table does
// not say whose a service is, so a file does.
type virtualService struct {
	env Env
	commands

	// orders returns the leader's part of the pool, and report announces a change of status.
	orders func() lb.Pool
	report func()

	queued  atomic.Bool // a refresh is waiting for mu
	reading atomic.Pointer[lb.Table]

	mu       sync.Mutex // guards the rest, and is held while the table is changed
	def      virtual
	pool     *pool.Pool  // nil while the service is stopped
	planned  []lb.Server // by the pool
	applied  virtual     // def with the real servers that belong in the table now
	revision string      // of the orders that the table reflects
	failure  error       // of the last attempt to change the table
	retry    *time.Timer // of the next attempt
	keeper   tableKeeper
}

// virtual is the definition of a virtual service, with its defaults.
type virtual futago.GroupVirtualService

func newVirtualService(e Env, def *futago.GroupResource) Resource {
	if def.VirtualService == nil {
		return nil
	}
	d := virtual(def.VirtualService.Defaults())
	return &virtualService{env: e, def: d, applied: d, orders: func() lb.Pool { return lb.Pool{} }, report: func() {}}
}

// Find implements [Resource]. It puts right what differs, so that connections go on.
func (v *virtualService) Find(ctx context.Context) bool {
	return v.owner() == v.env.key() && v.Start(ctx) == nil
}

// Start implements [Resource]. It waits briefly for the first health checks, so that the
// floating address does not come up in front of an empty table.
func (v *virtualService) Start(ctx context.Context) error {
	if err := v.load(ctx); err != nil {
		return err
	}
	v.mu.Lock()
	if v.pool == nil {
		v.pool = pool.New(pool.Options{Group: v.env.Group, Resource: v.env.Resource, Changed: v.Refresh, Logger: v.env.Logger})
	}
	v.scheduleComparison()          //nolint:contextcheck // it outlives the start
	p, err := v.pool, v.put(&v.def) //nolint:contextcheck // checks outlive the start
	v.mu.Unlock()
	if err == nil && p.AwaitChecks(ctx) {
		v.refresh() //nolint:contextcheck // as above
	}
	return err
}

// errOther is for a definition that only a start can bring about.
var errOther = futago.Errorf(futago.CodeInvalid, "it is another service now")

// Change implements [Changeable]. Another address, port or protocol makes another service.
func (v *virtualService) Change(_ context.Context, def futago.GroupResource) error {
	if def.VirtualService == nil {
		return errOther
	}
	to := virtual(def.VirtualService.Defaults())
	v.mu.Lock()
	defer v.mu.Unlock()
	if to.name() != v.def.name() || v.pool == nil {
		return errOther
	}
	if err := v.put(&to); err != nil { //nolint:contextcheck // checks outlive the change
		return err
	}
	v.def = to
	v.report()
	return nil
}

// Stop implements [Resource].
func (v *virtualService) Stop(context.Context) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.pool != nil {
		v.pool.Close()
		v.pool = nil
	}
	if v.owner() != v.env.key() {
		return nil
	}
	t, err := openTable()
	if err == nil {
		err = t.DelService(v.def.service())
		t.Close()
	}
	if err != nil && !errors.Is(err, errNoTable) && !errors.Is(err, unix.ESRCH) {
		return refusal(&v.def, err)
	}
	if err := os.Remove(v.file()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Force implements [Resource].
func (v *virtualService) Force(ctx context.Context) error { return v.Stop(ctx) }

// State implements [Resource].
func (v *virtualService) State() State {
	if !v.mu.TryLock() { // it is being changed
		return State{}
	}
	defer v.mu.Unlock()
	if v.failure != nil {
		return State{Problem: v.failure.Error()}
	}
	t, err := openTable()
	if err != nil {
		return State{Problem: err.Error()}
	}
	defer t.Close()
	want := v.def.service()
	have, err := t.GetService(want)
	if errors.Is(err, unix.ESRCH) {
		return State{Problem: v.def.String() + " is no longer in the IPVS table"}
	}
	var servers []*ipvs.Destination
	if err == nil {
		servers, err = t.GetDestinations(want)
	}
	if err != nil {
		return State{Problem: refusal(&v.def, err).Error()}
	}
	return State{Problem: v.applied.difference(have, servers)}
}

// put makes the table have the service as it is defined. What is there of it already is changed
// where it differs, which leaves connections alone. The caller holds mu.
func (v *virtualService) put(def *virtual) error {
	if def.Forwarding == futago.ForwardNAT && !forwards(def.Address) {
		return futago.Errorf(futago.CodeInvalid, "this host forwards no packets, so with NAT no answer would reach a client").
			WithAction("on both hosts, set net.ipv4.ip_forward = 1 or net.ipv6.conf.all.forwarding = 1 in /etc/sysctl.d")
	}
	t, err := openTable()
	if err != nil {
		return err
	}
	defer t.Close()
	s := def.service()
	if err := v.claim(t, def); err != nil {
		return err
	}
	if err = t.UpdateService(s); errors.Is(err, unix.ESRCH) {
		err = t.NewService(s)
	}
	var have []*ipvs.Destination
	if err == nil {
		have, err = t.GetDestinations(s)
	}
	if err != nil {
		return refusal(def, err)
	}
	orders := v.orders()
	want := v.plan(def, orders, have)
	add, alter, remove := changes(have, want.servers())
	for _, step := range []struct {
		servers []*ipvs.Destination
		do      func(*ipvs.Service, *ipvs.Destination) error
	}{{add, t.NewDestination}, {alter, t.UpdateDestination}, {remove, t.DelDestination}} {
		for _, d := range step.servers {
			if err == nil {
				err = step.do(s, d)
			}
		}
	}
	if err != nil {
		return refusal(def, err)
	}
	v.adoptConnections(def, add)
	v.applied, v.revision, v.failure = want, orders.Revision, nil
	return nil
}

// claims is held while a service gets an owner.
var claims sync.Mutex

// claim makes the service that of this resource, unless somebody else has put it into the table.
func (v *virtualService) claim(t *ipvs.Handle, def *virtual) error {
	claims.Lock()
	defer claims.Unlock()
	owner := v.owner()
	if owner == v.env.key() {
		return nil
	}
	if _, err := t.GetService(def.service()); err == nil {
		e := futago.Errorf(futago.CodeConflict, "%s is already in the IPVS table", def)
		if group, resource, ok := strings.Cut(owner, "+"); ok {
			return e.WithAction("resource %s of group %s has it; remove it from one of the two", resource, group)
		}
		return e.WithAction("another program, such as keepalived or ipvsadm, added it; remove it on that host: ipvsadm -D %s", def.option())
	} else if !errors.Is(err, unix.ESRCH) {
		return refusal(def, err)
	}
	return atomicfile.WriteSummed(v.file(), []byte(v.env.key()), 0o600)
}

// file names the owner of the service, whose name it has.
func (v *virtualService) file() string { return filepath.Join(v.env.Dir, v.def.name()+".ipvs") }

// owner is the key of the resource that has put the service into the table, "" for none.
func (v *virtualService) owner() string {
	b, err := atomicfile.ReadSummed(v.file())
	if err != nil {
		return ""
	}
	return string(b)
}

// name tells services apart, as the kernel does.
func (d *virtual) name() string {
	if d.FirewallMark != 0 {
		return fmt.Sprintf("mark+%d+%d", d.Address.BitLen(), d.FirewallMark)
	}
	return fmt.Sprintf("%s+%s+%d", d.Protocol, d.Address, d.Port)
}

// String is the service for people.
func (d *virtual) String() string { return lb.Selector((*futago.GroupVirtualService)(d)) }

// option is the service in the words of ipvsadm.
func (d *virtual) option() string {
	if d.FirewallMark != 0 && d.Address.Is6() {
		return fmt.Sprintf("--fwmark-service %d --ipv6", d.FirewallMark)
	}
	if d.FirewallMark != 0 {
		return fmt.Sprintf("--fwmark-service %d", d.FirewallMark)
	}
	return fmt.Sprintf("--%s-service %s", d.Protocol, netip.AddrPortFrom(d.Address, uint16(d.Port)))
}

// persistent is a flag of services (IP_VS_SVC_F_PERSISTENT); hashed (IP_VS_SVC_F_HASHED) is the
// kernel's own.
const (
	persistent = 1
	hashed     = 2
	// shFallback (IP_VS_SVC_F_SCHED_SH_FALLBACK) has sh skip servers with weight 0.
	shFallback = 8
)

// service is how the table has a service with its defaults.
func (d *virtual) service() *ipvs.Service {
	s := &ipvs.Service{
		Address: d.Address.AsSlice(), Port: uint16(d.Port), Protocol: unix.IPPROTO_TCP, SchedName: string(d.Scheduler), FWMark: d.FirewallMark,
		AddressFamily: unix.AF_INET, Netmask: 1<<32 - 1, // each client for itself
	}
	if d.Protocol == "udp" {
		s.Protocol = unix.IPPROTO_UDP
	}
	if d.Address.Is6() {
		s.AddressFamily, s.Netmask = unix.AF_INET6, 128
	}
	if d.PersistenceTimeout != 0 {
		s.Flags, s.Timeout = persistent, uint32(d.PersistenceTimeout.D()/time.Second)
	}
	if d.Scheduler == "sh" {
		s.Flags |= shFallback
	}
	return s
}

// servers are how the table has the real servers.
func (d *virtual) servers() (all []*ipvs.Destination) {
	method := map[futago.VirtualForwarding]uint32{
		futago.ForwardDR: ipvs.ConnFwdDirectRoute, futago.ForwardNAT: ipvs.ConnFwdMasq, futago.ForwardTun: ipvs.ConnFwdTunnel,
	}[d.Forwarding]
	for _, s := range d.RealServers {
		all = append(all, &ipvs.Destination{Address: s.Address.AsSlice(), Port: uint16(s.Port), Weight: *s.Weight, ConnectionFlags: method})
	}
	return all
}

// where a real server is.
func where(d *ipvs.Destination) netip.AddrPort {
	a, _ := netip.AddrFromSlice(d.Address)
	return netip.AddrPortFrom(a.Unmap(), d.Port)
}

// changes says what makes the real servers that the table has into those that are wanted.
func changes(have, want []*ipvs.Destination) (add, alter, remove []*ipvs.Destination) {
	left := map[netip.AddrPort]*ipvs.Destination{}
	for _, d := range have {
		left[where(d)] = d
	}
	for _, d := range want {
		is, ok := left[where(d)]
		delete(left, where(d))
		switch {
		case !ok:
			add = append(add, d)
		case is.Weight != d.Weight, (is.ConnectionFlags^d.ConnectionFlags)&ipvs.ConnFwdMask != 0,
			is.UpperThreshold != d.UpperThreshold, is.LowerThreshold != d.LowerThreshold:
			alter = append(alter, d)
		}
	}
	for _, d := range have {
		if left[where(d)] != nil {
			remove = append(remove, d)
		}
	}
	return add, alter, remove
}

// difference says what of a service in the table is not as defined, "" for nothing.
func (d *virtual) difference(s *ipvs.Service, have []*ipvs.Destination) string {
	want := d.service()
	add, alter, remove := changes(have, d.servers())
	switch {
	case s.SchedName != want.SchedName, s.Flags&^hashed != want.Flags, s.Timeout != want.Timeout, s.Netmask != want.Netmask:
		return "another program has changed " + d.String() + " in the IPVS table"
	case len(add) > 0:
		return fmt.Sprintf("real server %s of %s is no longer in the IPVS table", where(add[0]), d)
	case len(alter) > 0:
		return fmt.Sprintf("another program has changed real server %s of %s in the IPVS table", where(alter[0]), d)
	case len(remove) > 0:
		return fmt.Sprintf("another program has added real server %s to %s in the IPVS table", where(remove[0]), d)
	}
	return ""
}

// forwards reports whether this host passes on packets of that family.
func forwards(a netip.Addr) bool {
	version := "ipv4"
	if a.Is6() {
		version = "ipv6"
	}
	files, _ := filepath.Glob("/proc/sys/net/" + version + "/conf/*/forwarding") // the pattern is right
	for _, f := range files {
		if b, err := os.ReadFile(f); err == nil && strings.TrimSpace(string(b)) != "0" {
			return true
		}
	}
	return false
}

var errNoTable = futago.Errorf(futago.CodeIncompatible, "this kernel has no IPVS: its module ip_vs is not loaded").WithAction("load it on that host: modprobe ip_vs")

// load has the kernel load its module, as ipvsadm and keepalived do.
func (v *virtualService) load(ctx context.Context) error {
	if _, err := netlink.GenlFamilyGet("IPVS"); !errors.Is(err, unix.ENOENT) {
		return err
	}
	if _, err := v.run(ctx, "modprobe", "ip_vs"); err != nil {
		return futago.Errorf(futago.CodeIncompatible, "this kernel has no IPVS, and its module ip_vs cannot be loaded").Wrap(err).
			WithAction("use a kernel with IPVS on both hosts, as distributions have. In a container, load it on the container's host: modprobe ip_vs")
	}
	return nil
}

// firstFamily is the number that the kernel had for IPVS when this process first asked.
var firstFamily atomic.Uint32

// openTable returns the table of this thread's network.
func openTable() (*ipvs.Handle, error) {
	f, err := netlink.GenlFamilyGet("IPVS")
	if errors.Is(err, unix.ENOENT) {
		return nil, errNoTable
	}
	if err != nil {
		return nil, err
	}
	// The library asks for the number once, and a module that is loaded anew gets another one.
	if !firstFamily.CompareAndSwap(0, uint32(f.ID)) && firstFamily.Load() != uint32(f.ID) {
		return nil, futago.Errorf(futago.CodeUnavailable, "the kernel module ip_vs was reloaded").WithAction("run on that host: systemctl restart futago-groups")
	}
	return ipvs.New("")
}

// refusal explains what the kernel says to a change of the table.
func refusal(d *virtual, err error) error {
	switch {
	case errors.Is(err, unix.EPERM):
		return futago.Errorf(futago.CodeForbidden, "this process may not change the IPVS table").Wrap(err).WithAction("run it as root, or give it CAP_NET_ADMIN")
	case errors.Is(err, unix.ENOENT):
		return futago.Errorf(futago.CodeIncompatible, "this kernel has no scheduler %s", d.Scheduler).Wrap(err).
			WithAction("load it on that host: modprobe ip_vs_%s; or use another one", d.Scheduler)
	}
	return futago.Errorf(futago.CodeUnavailable, "%s in the IPVS table", d).Wrap(err).WithAction("see dmesg on that host")
}
