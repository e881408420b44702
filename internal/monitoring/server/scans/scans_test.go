package scans_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
)

// network has a host at each address up to the returned number.
func network(s *tasktest.Sim, hosts int32) *atomic.Int32 {
	var last atomic.Int32
	last.Store(hosts)
	s.OnSweep(func(ctx context.Context, q *sweep.Request) (r sweep.Reply, _ error) {
		for _, a := range q.Addresses {
			task.Sleep(ctx, q.Gap())
			if int32(a.As4()[3]) <= last.Load() {
				r.Hosts = append(r.Hosts, sweep.FoundHost{Address: a})
			}
			r.Done++
		}
		return r, ctx.Err()
	})
	return &last
}

func ended(s *tasktest.Sim, id uint64) (scan discovery.Scan) {
	s.Await("the scan's end", func() (err error) {
		if scan, err = discovery.Get(s.Context(), s.Records(), id); err == nil && scan.Open() {
			return fmt.Errorf("got %+v", scan)
		}
		return err
	})
	return scan
}

func TestSimScanContinuesAfterFailover(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		network(s, 30)
		s.Set(discovery.Discoveries, `{"name":"d","every":"1h","rate":2,"ranges":["192.0.2.1-40"]}`)
		time.Sleep(8 * time.Second)
		s.Kill(s.Leader().Env.Member)
		scan := ended(s, 1)
		if hosts, err := scan.Hosts(s.Context(), s.Records()); err != nil || len(hosts) != 30 || scan.Probed != 40 || scan.Resumed != 1 || scan.State != discovery.Complete {
			s.Errorf("got %d hosts, %+v, %v", len(hosts), scan, err)
		}
	})
}

func TestSimSchedule(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		hosts, ops := network(s, 1), s.RouteAll()
		s.AddNodes("gw")
		s.Set(alert.Routes, `{"name":"found","alerts":["discovery-found"],"priorities":["info"],"channels":["ops"],"group_wait":"0s"}`)
		s.Set(discovery.Discoveries, `{"name":"d","every":"1m","ranges":["198.51.100.0/24@gw","192.0.2.1-5"]}`)
		if n := ops.Await("discovery-failed", alert.Warning); !strings.Contains(n.Message, "254 of 259 addresses not probed: 198.51.100.1 to 198.51.100.254: relay gw is not connected") {
			s.Errorf("got %q", n.Message)
		}
		s.Set(discovery.Discoveries, `{"name":"d","every":"1m","ranges":["192.0.2.1-5"]}`)
		ops.Await("discovery-failed", alert.OK)
		hosts.Store(2)
		time.Sleep(70 * time.Second)
		s.Transfer()
		time.Sleep(70 * time.Second)
		if list := ops.Notices("discovery-found"); len(list) != 2 || !strings.HasPrefix(list[1].Message, "new hosts: 192.0.2.2;") {
			s.Errorf("got %+v", list)
		}
		scans, err := discovery.Scans.Scan(s.Context(), s.Records(), record.Range{})
		s.Must(err)
		if findings, err := discovery.Findings.Scan(s.Context(), s.Records(), record.Range{}); err != nil || len(findings) != 2 || len(scans) != 2 || scans[1].ID != 4 {
			s.Errorf("kept %+v and %+v, %v", scans, findings, err)
		}
	})
}
