package processlog

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Record is one thing that a process logged.
type Record struct {
	At time.Time `json:"at"` // by the clock of its host
	// Process is the name of the diary: "manager", "controller".
	Process string `json:"process"`
	Level   string `json:"level"` // "INFO", "WARN", "ERROR"
	Message string `json:"message"`
	// Attributes are the record's other members.
	Attributes map[string]any `json:"attributes,omitempty"`
}

// maxRecords bounds an answer; the oldest ones are left out.
const maxRecords = 50_000

// maxLine bounds one record, in bytes. Longer ones are passed over.
const maxLine = 64 << 10

// Read returns the records of all processes since a time, the oldest first. Of
// a data directory without a diary there are none. A line that a crash or a
// power cut has cut short is passed over.
func Read(dir string, since time.Time) ([]Record, error) {
	names, err := filepath.Glob(filepath.Join(dir, folder, "*"+suffix))
	if err != nil {
		return nil, err
	}
	var all []Record
	for _, name := range names {
		fi, err := os.Lstat(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue // it has just got its other name
		}
		// File times are some milliseconds behind the clock.
		if err == nil && (!fi.Mode().IsRegular() || fi.ModTime().Add(time.Second).Before(since)) {
			continue
		}
		if err == nil {
			all, err = readFile(all, name, since)
		}
		if err != nil {
			return nil, fmt.Errorf("diary: %w", err)
		}
	}
	slices.SortStableFunc(all, func(a, b Record) int { return a.At.Compare(b.At) })
	return all[max(0, len(all)-maxRecords):], nil
}

func readFile(all []Record, name string, since time.Time) ([]Record, error) {
	f, err := os.Open(name)
	if err != nil {
		return all, err
	}
	defer f.Close()
	process := strings.TrimSuffix(strings.TrimSuffix(filepath.Base(name), oldSuffix), suffix)
	r := bufio.NewReaderSize(f, maxLine)
	for {
		text, err := r.ReadSlice('\n')
		if errors.Is(err, bufio.ErrBufferFull) {
			for errors.Is(err, bufio.ErrBufferFull) {
				_, err = r.ReadSlice('\n')
			}
			text = nil
		}
		if rec, ok := parse(text); ok && !rec.At.Before(since) {
			rec.Process = process
			all = append(all, rec)
		}
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return all, err
		}
	}
}

func parse(text []byte) (r Record, ok bool) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber() // a 64-bit index stays exact
	if err := d.Decode(&r.Attributes); err != nil {
		return r, false
	}
	take := func(key string) string {
		s, _ := r.Attributes[key].(string)
		delete(r.Attributes, key)
		return s
	}
	at, err := time.Parse(time.RFC3339Nano, take(slog.TimeKey))
	r.At, r.Level, r.Message = at, take(slog.LevelKey), take(slog.MessageKey)
	return r, err == nil
}
