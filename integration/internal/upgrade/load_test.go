package upgrade

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
)

// sendTraps sends numbered syslog messages and SNMP traps to both managers.
// stop returns how many distinct ones were sent.
func (s *site) sendTraps() (stop func() int) {
	const limit = 10000
	var wg sync.WaitGroup
	var done atomic.Bool
	sent := 0
	wg.Go(func() {
		for ; !done.Load() && sent < limit; sent += 2 {
			for _, host := range s.hosts {
				_, errLog := s.try("logger", fmt.Sprintf("-n %s -P 5514 -d --rfc5424=notime -t app load-%d", host, sent))
				_, errTrap := s.try("snmptrap", fmt.Sprintf("-m : -v 2c -c public %s:5162 1 1.3.6.1.4.1.8072.2.3.0.1 1.3.6.1.2.1.1.5.0 s load-%d", host, sent+1))
				if err := errors.Join(errLog, errTrap); err != nil && s.t.Context().Err() == nil {
					s.t.Error(err)
					return
				}
			}
			time.Sleep(50 * time.Millisecond)
		}
	})
	stop = func() int { done.Store(true); wg.Wait(); return sent }
	s.t.Cleanup(func() { stop() })
	return stop
}

var trapMark = regexp.MustCompile(`load-\d+`)

// traps counts the occurrences of each trap that manager m has recorded.
func (s *site) traps(m string) map[string]uint64 {
	c, counts := s.client(m), map[string]uint64{}
	for q := (futago.EventQuery{Limit: futago.MaxPage}); ; {
		page, err := c.Events(s.t.Context(), q)
		s.must(err)
		for _, e := range page.Events {
			text, err := json.Marshal(e.Trap)
			s.must(err)
			if mark := trapMark.Find(text); mark != nil {
				counts[string(mark)] += e.Count
			}
		}
		q.Before = page.Next
		if q.Before == 0 {
			return counts
		}
	}
}

// checkTraps requires that manager m records each of the traps exactly once.
func (s *site) checkTraps(m string, sent int) {
	s.t.Helper()
	s.eventually(func() error {
		if n := len(s.traps(m)); n != sent || n == 0 {
			return fmt.Errorf("%s has %d of %d traps", m, n, sent)
		}
		return nil
	})
	for mark, n := range s.traps(m) {
		if n != 1 {
			s.t.Errorf("%s counts %s %d times", m, mark, n)
		}
	}
}

func (s *site) startAgent(bin string) {
	s.write("agent.toml", fmt.Sprintf("data_dir = %q\nhost_name = 'web1'\nfacilities = ['web1']\nawake_port = 0\n", s.path("agent")))
	s.run(bin, "node set web1 --platform linux --host web1 --address 127.0.0.1 --dir a")
	s.run(bin, "agent enrol --config agent.toml "+s.run(bin, "token agent --facility web1 --dir a"))
	s.spawn("agent", bin, "agent run --config agent.toml")
}

// startNet starts a chain of jobs and returns the session. Each job logs its
// start and runs until finishJob is called.
func (s *site) startNet(bin string, jobs ...string) string {
	s.write("starts", "")
	unit, when := []string{"id: chain", "jobs:"}, ""
	for _, id := range jobs {
		s.write(id+".hold", "")
		script := fmt.Sprintf("echo %s >> %s; while [ -e %s.hold ]; do sleep 0.1; done", id, s.path("starts"), s.path(id))
		unit = append(unit, fmt.Sprintf("- {id: %s, on: web1, %srun: {command: %q}}", id, when, script))
		when = "when: {job: " + id + "}, "
	}
	s.write("chain.yaml", strings.Join(unit, "\n"))
	s.run(bin, "jobs set chain.yaml --dir a")
	session := s.run(bin, "jobs run chain --dir a")
	s.until(jobs[0], "cat", "starts")
	return session
}

// finishJob lets a job end and waits for the next one to start.
func (s *site) finishJob(id, next string) {
	s.t.Helper()
	s.run("rm", id+".hold")
	s.until(next, "cat", "starts")
}

// checkNet requires a normal end of the session, and one start of each job.
func (s *site) checkNet(session string, jobs ...string) {
	s.t.Helper()
	c := s.client("a")
	s.eventually(func() error {
		d, err := c.Session(s.t.Context(), session)
		if err == nil && (d.Whole.State != futago.JobEnded || d.Whole.Status != "normal") {
			err = fmt.Errorf("session: %+v", d.Whole)
		}
		return err
	})
	if got, want := s.read("starts"), strings.Join(jobs, "\n")+"\n"; got != want {
		s.t.Errorf("jobs started: %q, want %q", got, want)
	}
}
