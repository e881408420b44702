package upgrade

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// followInput has web1 watch a directory and a log, and consume the input "first".
func (s *site) followInput(bin string) {
	s.write("app.log", "")
	s.write("take.yaml", fmt.Sprintf("{id: take, jobs: [{id: a, on: web1, run: {command: 'echo {{trigger.file}} >>%s'}}]}", s.path("taken")))
	s.write("in.yaml", fmt.Sprintf("{name: in, start: {unit: take}, file: {on: web1, path: %q, settled: 1s}}", s.path("*.csv")))
	s.write("app.yaml", fmt.Sprintf("{name: app, on: web1, every: 1s, log: {path: %q}}", s.path("app.log")))
	s.run(bin, "jobs set take.yaml --dir a")
	s.run(bin, "trigger set in.yaml --dir a")
	s.run(bin, "monitor set app.yaml --dir a")
	// The agent skips whatever precedes its first check.
	s.until(" ok ", bin, "monitor status app --dir a")
	s.eventually(func() error {
		states, err := filepath.Glob(s.path("agent/files/*"))
		if len(states) == 0 {
			return errors.Join(errors.New("the agent watches no files"), err)
		}
		return nil
	})
	s.addInput("first")
	s.wantInput(bin, "first")
}

// addInput writes one file and one log line.
func (s *site) addInput(name string) {
	s.write(name+".csv", name)
	log, err := os.OpenFile(s.path("app.log"), os.O_APPEND|os.O_WRONLY, 0)
	s.must(err)
	_, err = fmt.Fprintln(log, "line-"+name)
	s.must(errors.Join(err, log.Close()))
}

// wantInput requires one session for each file, and one occurrence of each line.
func (s *site) wantInput(bin string, names ...string) {
	s.t.Helper()
	for _, name := range names {
		s.until(name+".csv", "cat", "taken")
		s.until("line-"+name, bin, "events line-"+name+" --dir a")
	}
	taken := strings.Fields(s.read("taken"))
	if len(taken) != len(names) {
		s.t.Errorf("got sessions for %q, want one for each of %q", taken, names)
	}
	for _, name := range names {
		page, err := s.client("a").Events(s.t.Context(), futago.EventQuery{Text: "line-" + name})
		s.must(err)
		if len(page.Events) != 1 || page.Events[0].Count != 1 {
			s.t.Errorf("got %+v, want the line %s once", page.Events, name)
		}
	}
}
