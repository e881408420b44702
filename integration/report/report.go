// Package report keeps what was measured: as JSON beside where it comes from,
// and as tables in a document. All programs that measure use it, so that their
// numbers read alike.
package report

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/host/atomicfile"
)

// Suite is one JSON file of results.
type Suite[T any] struct {
	// Command measures the same again.
	Command string    `json:"command"`
	At      time.Time `json:"at"`
	Commit  string    `json:"commit"`
	Machine Machine   `json:"machine"`
	Results T         `json:"results"`
}

// Save writes the results as NAME.json into dir.
func Save[T any](ctx context.Context, dir, name, command string, results T) error {
	b, err := json.MarshalIndent(&Suite[T]{
		Command: command, At: time.Now().UTC().Truncate(time.Second), Commit: commit(ctx), Machine: ReadMachine(), Results: results,
	}, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, name+".json"), append(b, '\n'), 0o644) //nolint:gosec // for everybody
}

// Read reads what Save wrote; nil when it was never measured here.
func Read[T any](dir, name string) (*Suite[T], error) {
	b, err := os.ReadFile(filepath.Join(dir, name+".json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	s := new(Suite[T])
	return s, json.Unmarshal(b, s)
}

// Heading is the title of the suite's tables, with where the numbers come from.
func (s *Suite[T]) Heading(title string) string {
	m := s.Machine
	return fmt.Sprintf("### %s\n\n`%s`, %s, source %s. %s, %d cores, %d GiB, Linux %s, %s.\n\n",
		title, s.Command, s.At.Format("2006-01-02 15:04 UTC"), s.Commit, m.CPU, m.Cores, m.Memory>>30, m.Kernel, m.Go)
}

// Replace puts text into a document, between the line "<!-- tables: written by
// COMMAND -->" and the next "<!-- end of tables -->". Sections that the text does not have stay.
func Replace(document, command, text string) error {
	begin, end := "<!-- tables: written by "+command+" -->", "<!-- end of tables -->"
	doc, err := os.ReadFile(document)
	if err != nil {
		return err
	}
	head, rest, ok1 := strings.Cut(string(doc), begin)
	old, tail, ok2 := strings.Cut(rest, end)
	if !ok1 || !ok2 {
		return fmt.Errorf("%s has no place for the tables of %s", document, command)
	}
	return atomicfile.Write(document, []byte(head+begin+"\n\n"+keepSections(old, text)+"\n"+end+tail), 0o644)
}

// Times summarises durations, in milliseconds.
type Times struct {
	N   int     `json:"n"`
	P50 float64 `json:"p50_ms"`
	P90 float64 `json:"p90_ms"`
	P99 float64 `json:"p99_ms"`
	Max float64 `json:"max_ms"`
}

// Summarise returns the percentiles: the least of the durations that so many of
// a hundred do not exceed.
func Summarise(took []time.Duration) Times {
	n := len(took)
	if n == 0 {
		return Times{}
	}
	took = slices.Sorted(slices.Values(took))
	at := func(percent int) float64 {
		return float64(took[(n*percent+99)/100-1].Microseconds()) / 1000
	}
	return Times{N: n, P50: at(50), P90: at(90), P99: at(99), Max: at(100)}
}
