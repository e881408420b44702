package integration_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/nfs"
	"github.com/futago/futago/integration/samba"
	"github.com/futago/futago/integration/sampler"
	"github.com/futago/futago/internal/failover/template"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

var (
	groupSeeds   = flag.Int("groupseeds", 1, "how many seeds of faults of failover groups, from -first on")
	groupSeconds = flag.Int("groupseconds", 30, "how long faults are made in each")
)

// A Samba server in a group survives each fault, is never on two hosts, and people are told
// what has happened.
func TestGroups_Samba(t *testing.T) {
	t.Parallel()
	s := newSamba(t)
	s.outages("groups-samba", "Samba", slices.Concat(serverFaults("smbd", 445), sambaSettings))
}

// So it does when its host, or what runs the groups there, has a fault.
func TestGroups_Hosts(t *testing.T) {
	t.Parallel()
	s := newSamba(t)
	s.outages("groups-hosts", "Samba", hostFaults)
}

// A group whose monitors start nothing anew goes to the other host when its server ends or hangs.
func TestGroups_Moves(t *testing.T) {
	t.Parallel()
	for _, of := range []struct {
		name, title, program string
		port                 uint16
		start                func(*testing.T) *service
	}{
		{"groups-moves-samba", "Samba, restarts: 0", "smbd", 445, newSamba},
		{"groups-moves-nfs", "nfs-ganesha, restarts: 0", "ganesha.nfsd", 2049, func(t *testing.T) *service { return newNFS(t) }},
	} {
		t.Run(of.program, func(t *testing.T) {
			s := of.start(t)
			for i := range s.group.Monitors {
				s.group.Monitors[i].Restarts = 0
			}
			s.put()
			var faults []serviceFault
			for _, f := range serverFaults(of.program, of.port) {
				if !f.moves {
					f.moves = true
					faults = append(faults, f)
				}
			}
			s.outages(of.name, of.title, faults)
		})
	}
}

// What is wrong on both hosts is tried on both, once, and then left to people. When they have
// mended it, all is well.
func TestGroups_NoHostCan(t *testing.T) {
	t.Parallel()
	s := newSamba(t)
	for _, f := range []struct{ file, old, wrong, cause string }{
		{"smb.conf", "[files]", "[others]", `has no share files`},
		{"monitor", "", "wrong ", `does not let user root in`},
	} {
		host := s.runs(s.leads(), "", time.Minute)
		s.serves(time.Now(), 10*time.Second)
		path := filepath.Join(s.dir, ".samba", f.file)
		right, err := os.ReadFile(path)
		s.must(err)
		s.must(os.WriteFile(path, []byte(strings.Replace(string(right), f.old, f.wrong, 1)), 0o600))
		s.reread()
		s.Await(time.Minute, "it has failed on both hosts", func() error {
			g, err := s.status(s.leads())
			if phase := g.Whole(); err == nil && (phase != futago.GroupBroken || string(g.State.Host) != peer(host)) {
				err = fmt.Errorf("it is %s on %s: %s", phase, g.State.Host, g.State.Why)
			}
			return err
		})
		leader := s.leads()
		why, err := s.why(leader)
		s.must(err)
		if !slices.ContainsFunc(why, regexp.MustCompile(f.cause).MatchString) {
			t.Errorf("no %q in\n%s", f.cause, strings.Join(why, "\n"))
		}
		s.must(os.WriteFile(path, right, 0o600))
		s.reread()
		s.runs(leader, peer(host), time.Minute)
		s.serves(time.Now(), 20*time.Second)
		s.operate(futago.GroupWord{Verb: futago.GroupVerbClear})
	}
	s.never()
}

// reread has Samba servers read their configuration anew.
func (s *service) reread() {
	for _, host := range []string{"a", "b"} {
		for _, pid := range s.Lab.Host(host).Processes("smbd") {
			_ = unix.Kill(pid, unix.SIGHUP) // it may have ended
		}
	}
}

// An NFS server that is a process survives as Samba does.
func TestGroups_NFS(t *testing.T) {
	t.Parallel()
	s := newNFS(t)
	s.outages("groups-nfs", "nfs-ganesha", append(serverFaults("ganesha.nfsd", 2049), exportRemoved))
}

// A monitor of NFS 3 asks the host's port mapper, whose faults are the group's, too.
func TestGroups_PortMapper(t *testing.T) {
	t.Parallel()
	s := newNFS(t, (*service).mapPorts)
	s.outages("groups-portmapper", "nfs-ganesha, NFS 3", portMapperFaults)
}

// Faults come in seeded random order, some at once. Never do two hosts run the group; no
// write is lost; and in the end it runs again by itself.
func TestGroupsUnderFaults(t *testing.T) {
	t.Parallel()
	for seed := *first; seed < *first+*groupSeeds; seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			s := newSamba(t)
			defer s.auditIfLate()
			rng := rand.New(rand.NewPCG(uint64(seed), 7)) //nolint:gosec // so that it can be repeated
			faults := slices.Concat(serverFaults("smbd", 445), hostFaults)
			between := func(from, to time.Duration) { time.Sleep(from + time.Duration(rng.Int64N(int64(to-from)))) }
			for end := time.Now().Add(time.Duration(*groupSeconds) * time.Second); time.Now().Before(end); {
				var undo []func() error
				for range 1 + rng.IntN(2) {
					f, host := faults[rng.IntN(len(faults))], string("ab"[rng.IntN(2)])
					u, err := f.do(s, host)
					t.Logf("%s %s: %s: %v", time.Now().Format("15:04:05.000"), host, f.name, err)
					undo = append(undo, u)
					between(100*time.Millisecond, 5*time.Second)
				}
				for _, u := range slices.Backward(undo) { // a host has power again first
					s.must(u())
				}
				between(100*time.Millisecond, 4*time.Second)
			}
			s.AwaitFull(time.Minute)
			s.operate(futago.GroupWord{Verb: futago.GroupVerbClear})
			s.runs(s.leads(), "", time.Minute)
			s.serves(time.Now(), 20*time.Second)
			s.never()
		})
	}
}

// newSamba has a client use a share in a group.
func newSamba(t *testing.T) *service {
	t.Helper()
	tier.Lab(t)
	if err := samba.Missing(); err != nil {
		t.Skip(err)
	}
	s := newService(t, template.Samba)
	var known string
	password := func() string {
		if known == "" {
			b, _ := os.ReadFile(filepath.Join(s.dir, ".samba", "monitor")) // it is there when the group has run once
			known = strings.TrimSpace(string(b))
		}
		return known
	}
	s.uses(445, openSMB(s.Lab.Host("d1"), netip.AddrPortFrom(serviceAddress.Addr(), 445), "root", password, "files"))
	return s
}

// newNFS has a client use an exported directory in a group.
func newNFS(t *testing.T, prepare ...func(*service)) *service {
	t.Helper()
	tier.Lab(t)
	if err := nfs.Missing(); err != nil {
		t.Skip(err)
	}
	s := newService(t, template.Ganesha, prepare...)
	file := filepath.Join(s.dir, "turns")
	s.must(os.WriteFile(file, nil, 0o600))
	s.must(os.Chmod(file, 0o666)) //nolint:gosec // the client is nobody
	s.uses(2049, openNFS(s.Lab.Host("d1"), netip.AddrPortFrom(serviceAddress.Addr(), 2049), file))
	return s
}

// suffer does a fault to the host that runs the group, waits until the service is as it
// should be, and mends everything. It returns the longest time without service.
func (s *service) suffer(f serviceFault) time.Duration {
	s.t.Helper()
	defer s.auditIfLate()
	host := s.runs(s.leads(), "", time.Minute)
	s.serves(time.Now(), 10*time.Second)
	notices := func() {}
	if f.moves {
		notices = s.waits()
	}
	before, err := s.why(host)
	s.must(err)
	var at time.Time
	var undo func() error
	s.Await(20*time.Second, f.name, func() error { // on a busy machine the server may be about to start
		at = time.Now()
		if undo, err = f.do(s, host); err != nil {
			return errors.Join(err, undo())
		}
		return nil
	})
	s.serves(at, f.within+20*time.Second)
	want, asked := host, ""
	if f.moves {
		want, asked = peer(host), peer(host)
	} else {
		asked = s.leads()
	}
	s.require(20*time.Second, f.name+": people are told "+f.cause, func() error {
		why, err := s.why(asked)
		why = slices.DeleteFunc(why, func(line string) bool { return slices.Contains(before, line) })
		if f.cause == "" || slices.ContainsFunc(why, regexp.MustCompile(f.cause).MatchString) {
			return nil
		}
		return errors.Join(err, errors.New(strings.Join(why, "\n")))
	})
	s.runs(asked, want, time.Minute)
	s.serves(time.Now(), 20*time.Second)
	notices()
	from, to := sampler.Silence(s.client.turns(), at, time.Now())
	out := to.Sub(from).Round(time.Millisecond)
	s.t.Logf("%s on %s: no service for %s", f.name, host, out)
	if out > f.within {
		tier.Latef(s.t, "%s: no service for %s, and it should be %s at most", f.name, out, f.within)
	}
	s.must(undo())
	s.AwaitFull(time.Minute)
	s.operate(futago.GroupWord{Verb: futago.GroupVerbClear})
	return out
}

// why is what a host's manager tells people of what became of the group, line by line.
func (s *service) why(host string) ([]string, error) {
	out, err := s.Run(host, "groups", "why", s.group.Name, "--dir", s.Path(host))
	return strings.Split(strings.TrimSpace(out), "\n"), err
}
