package evidence

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
)

// The journal is two files of JSON lines. When the current one is full, it replaces the earlier one.
const (
	currentFile = "history"
	earlierFile = "history.1"
	// gapFile is empty, so that a full disk takes it. Its modification time is that of the last line that was lost.
	gapFile = "history.gap"
	// fileLimit holds about 6,000 runs.
	fileLimit = 2 << 20
)

// line has one of its fields.
type line struct {
	// Since begins each file.
	Since time.Time `json:"since,omitzero"`
	Start *Run      `json:"start,omitempty"`
	End   *Run      `json:"end,omitempty"`
	File  *File     `json:"file,omitempty"`
}

// Journal is the bounded record of one agent. It is safe for concurrent use, and a nil one records nothing.
// It never fails a run: what cannot be written is logged, and is then missing.
type Journal struct {
	dir string
	log *slog.Logger
	// changed tells [Journal.Answer] of a new period, or of the end of a run that it has reported as open.
	changed chan struct{}

	mu     sync.Mutex
	newest futago.RunReceipt
	lost   futago.Period
	ahead  time.Duration   // of the leader's clock
	open   map[string]bool // the requests of those runs
	// gap is when a line was last lost. isGapStored says that gapFile has that time.
	gap         time.Time
	isGapStored bool
	// isUnreadable says that the last read has failed.
	isUnreadable bool
}

// Open reads the journal in an agent's data directory, or begins one.
func Open(dir string, log *slog.Logger) *Journal {
	j := &Journal{dir: dir, log: log, changed: make(chan struct{}, 1)}
	info, err := os.Stat(filepath.Join(dir, gapFile))
	if err == nil {
		j.gap, j.isGapStored = info.ModTime(), true
	}
	all := j.read()
	if len(all.runs) > 0 {
		j.newest = all.runs[len(all.runs)-1].RunReceipt
	}
	if all.since.IsZero() {
		j.write(line{Since: time.Now().UTC()})
	}
	return j
}

// Newest returns the receipt of the latest start, or the zero value.
func (j *Journal) Newest() futago.RunReceipt {
	if j == nil {
		return futago.RunReceipt{}
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.newest
}

// Granted records a start. It ignores one without a receipt.
func (j *Journal) Granted(node futago.FacilityID, receipt futago.RunReceipt) {
	if j == nil || receipt.Run == "" {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.newest = receipt
	j.write(line{Start: &Run{RunReceipt: receipt, Node: node}})
}

// Ended records the end of a run. stopped says that it was told to stop, after which a command may exit with 0.
func (j *Journal) Ended(result *futago.RunResult, stopped bool) {
	if j == nil {
		return
	}
	end := Run{Request: result.Request, EndedAt: time.Now().UTC()}
	if !stopped && !result.OutputIncomplete && result.End != futago.RunIndeterminate {
		end.End, end.ExitCode, end.Signal = result.End, result.ExitCode, result.Signal
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.write(line{End: &end})
	if j.open[result.Request] {
		j.wake()
	}
}

// Reported records a file that a leader has taken.
func (j *Journal) Reported(f futago.FileFound) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.write(line{File: &File{FileFound: f, At: time.Now().UTC()}})
}

// Result returns the latest certain end of a run with this name.
func (j *Journal) Result(name string) (run Run, found bool) {
	if j == nil {
		return run, false
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, r := range j.read().runs {
		if r.Run == name && (r.End == futago.RunExited || r.End == futago.RunSignalled) {
			run, found = r, true
		}
	}
	return run, found
}

func (j *Journal) wake() {
	select {
	case j.changed <- struct{}{}:
	default:
	}
}

// write adds a line. The caller holds mu.
func (j *Journal) write(l line) {
	err := j.appendLine(l)
	if err != nil {
		if time.Since(j.gap) > warningPause {
			j.log.Warn("cannot write the history of runs and files", "err", err)
		}
		j.gap, j.isGapStored = time.Now(), false
	}
	j.storeGap()
}

// warningPause is how long writes must have succeeded before another failure is logged.
const warningPause = time.Hour

// storeGap records a gap for the agent's next process. If that fails too, the next call tries again. The caller holds mu.
func (j *Journal) storeGap() {
	if j.gap.IsZero() || j.isGapStored {
		return
	}
	path := filepath.Join(j.dir, gapFile)
	j.isGapStored = os.WriteFile(path, nil, 0o600) == nil && os.Chtimes(path, time.Time{}, j.gap) == nil
}

func (j *Journal) appendLine(l line) error {
	path := filepath.Join(j.dir, currentFile)
	lines := []line{l}
	info, err := os.Stat(path)
	if err == nil && info.Size() >= fileLimit {
		if err := os.Rename(path, filepath.Join(j.dir, earlierFile)); err != nil {
			return err
		}
		lines = []line{{Since: time.Now().UTC()}, l}
	}
	var text []byte
	for _, l := range lines {
		doc, err := json.Marshal(l)
		if err != nil {
			return err
		}
		text = append(append(text, '\n'), doc...) // the separator comes first, so that a torn line spoils no other
	}
	w, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = w.Write(text)
	if err == nil && l.File != nil { // the leader concludes that no other file has arrived
		err = w.Sync()
	}
	return errors.Join(err, w.Close())
}

// contents is a whole journal, the oldest first.
type contents struct {
	since time.Time
	runs  []Run
	files []File
}

// read returns what the files have. The caller holds mu.
func (j *Journal) read() contents {
	j.isUnreadable = false
	var text []byte
	for _, name := range []string{earlierFile, currentFile} {
		part, err := os.ReadFile(filepath.Join(j.dir, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			j.log.Warn("cannot read the history of runs and files", "err", err)
			j.isUnreadable = true
		}
		text = append(text, part...)
	}
	return parse(text)
}

func parse(text []byte) (all contents) {
	byRequest := map[string]int{}
	for doc := range bytes.SplitSeq(text, []byte{'\n'}) {
		var l line
		if json.Unmarshal(doc, &l) != nil {
			continue
		}
		switch {
		case l.Start != nil:
			_, repeated := byRequest[l.Start.Request] // a restarted agent asks again
			if !repeated {
				byRequest[l.Start.Request] = len(all.runs)
				all.runs = append(all.runs, *l.Start)
			}
		case l.End != nil:
			i, started := byRequest[l.End.Request]
			if started {
				r := &all.runs[i]
				r.End, r.ExitCode, r.Signal, r.EndedAt = l.End.End, l.End.ExitCode, l.End.Signal, l.End.EndedAt
			}
		case l.File != nil:
			all.files = append(all.files, *l.File)
		case all.since.IsZero():
			all.since = l.Since
		}
	}
	return all
}
