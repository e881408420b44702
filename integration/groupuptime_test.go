package integration_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/sampler"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// newPlainService starts a group on host a that has only a process and an address.
func newPlainService(at *site, settings string) *service {
	s := &service{site: at}
	s.must(os.Mkdir(s.notes(), 0o755))
	var err error
	s.group, err = yamljson.ReadOne[futago.Group](fmt.Appendf(nil, "name: plain\nresources: [{name: ip, address: {address: %s}}]\n%s", serviceAddress, settings))
	s.must(err)
	s.group.Resources = append(s.group.Resources, s.alone())
	s.StartGroups("a")
	s.StartGroups("b")
	s.put()
	s.runs("a", "a", time.Minute)
	s.asked, err = sampler.Neighbours(s.t.Context(), sampler.Config{Lab: s.Lab, Client: "d1", Address: serviceAddress.Addr(), Every: 50 * time.Millisecond})
	s.must(err)
	s.t.Cleanup(func() { _, _ = s.asked.Stop() })
	s.hasRunOn("a")
	return s
}

// hasRunOn checks the hosts of all starts so far, and that the last one still runs and answers.
func (s *service) hasRunOn(hosts ...string) {
	s.t.Helper()
	current := hosts[len(hosts)-1]
	began := time.Now()
	s.require(5*time.Second, "the starts and the address", func() error {
		ran, _ := os.ReadFile(s.notes() + "/ran")
		starts := ""
		for line := range strings.Lines(string(ran)) {
			starts += strings.Fields(line)[1]
		}
		_, answered := s.asked.Report().First(began, peer(current))
		processes := len(s.Lab.Host(current).Processes("flock"))
		if starts != strings.Join(hosts, "") || !answered || processes != 1 {
			return fmt.Errorf("starts on %q, answered=%t, %d processes; want %v, an answer and one process", starts, answered, processes, hosts)
		}
		return nil
	})
}

// The second network keeps the lease alive, so only the host's own check can move the group.
func TestGroups_FollowTheCable(t *testing.T) {
	t.Parallel()
	s := newPlainService(newSite(t, rig.Options{
		Lab: lab.Config{Second: []string{"a", "b"}},
		Configure: func(host string, c *config.Config) {
			c.Controller.Peers = map[string][]string{"a": {"10.77.0.11:7704", "10.78.0.11:7704"}, "b": {"10.77.0.10:7704", "10.78.0.10:7704"}}[host]
		},
	}), "lease: 5m")
	s.must(s.Lab.Host("a").Interface("eth0").Unplug())
	s.runs("b", "b", 30*time.Second)
	s.hasRunOn("a", "b")
}

// awaitRefusals waits until neither manager can commit.
func (s *service) awaitRefusals() {
	s.t.Helper()
	for _, host := range []string{"a", "b"} {
		c := s.Client(host)
		s.Await(time.Minute, "a failed write on "+host, func() error {
			node := futago.Node{ID: "n", Platform: futago.PlatformLinux, Description: time.Now().String()}
			err := c.Do(s.t.Context(), http.MethodPut, "/api/v1/nodes/n", "", node, nil)
			if err == nil || futago.CodeOf(err) == futago.CodeInvalid {
				return fmt.Errorf("the result is %q", futago.CodeOf(err))
			}
			return nil
		})
		c.Close()
	}
	s.t.Log("both managers refuse writes")
}

// outlastsManagers checks that the group runs through several leases in which nothing can be committed.
func (s *service) outlastsManagers(repair func(host string) error) {
	s.t.Helper()
	s.awaitRefusals()
	time.Sleep(10 * time.Second)
	s.hasRunOn("a")
	s.t.Log("the group has kept running")
	s.must(repair("a"))
	s.must(repair("b"))
	s.AwaitFull(time.Minute)
	s.runs(s.leads(), "a", time.Minute)
	s.hasRunOn("a")
}

func TestGroups_BothDisksFull(t *testing.T) {
	t.Parallel()
	site, disks := smallDisks(t)
	s := newPlainService(site, "")
	for _, d := range disks {
		s.must(d.Fill(0))
	}
	s.outlastsManagers(func(host string) error { return disks[host].Free() })
}

func TestGroups_BothDisksStalled(t *testing.T) {
	t.Parallel()
	site, disks := faultyDisks(t)
	s := newPlainService(site, "")
	for _, d := range disks {
		s.must(d.Set(lab.DiskFault{Hang: true}))
	}
	s.outlastsManagers(func(host string) error { return disks[host].Set(lab.DiskFault{}) })
}

// With the shortest lease, the same outage moves the group.
func TestGroups_LongLease(t *testing.T) {
	t.Parallel()
	for lease, starts := range map[string][]string{"15s": {"a"}, "2s": {"a", "b"}} {
		t.Run(lease, func(t *testing.T) {
			s := newPlainService(newSite(t, rig.Options{}), "lease: "+lease)
			s.must(s.Lab.Isolate("a"))
			time.Sleep(4 * time.Second)
			s.must(s.Lab.Rejoin("a"))
			s.AwaitFull(time.Minute)
			s.runs(s.leads(), starts[len(starts)-1], 20*time.Second)
			s.hasRunOn(starts...)
		})
	}
}

// A lease that expires while no manager runs is renewed once the hosts are in contact again.
func TestGroups_ResumeWithoutLeader(t *testing.T) {
	t.Parallel()
	site, disks := faultyDisks(t)
	s := newPlainService(site, "")
	for _, d := range disks {
		s.must(d.Set(lab.DiskFault{Hang: true}))
		defer func() { s.must(d.Set(lab.DiskFault{})) }()
	}
	s.awaitRefusals()
	s.must(s.Lab.Isolate("a"))
	s.require(30*time.Second, "the stop", func() error {
		processes := s.Lab.Host("a").Processes("flock")
		if len(processes) > 0 {
			return fmt.Errorf("%v still runs", processes)
		}
		return nil
	})
	s.must(s.Lab.Rejoin("a"))
	s.hasRunOn("a", "a")
	time.Sleep(6 * time.Second)
	s.hasRunOn("a", "a")
}
