package shim

import (
	"sync"

	"github.com/futago/futago"
	"github.com/futago/futago/agent/output"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/run/wincmd"
)

// stream masks secrets, then keeps and searches the output. It is safe for concurrent use.
type stream struct {
	mu       sync.Mutex
	decoder  *wincmd.Decoder // nil except on Windows
	masker   *runoutput.Masker
	search   *runoutput.Search
	kept     *output.Stream
	captured map[string]string // set by End
	name     string
	log      *runlog.Recorder // shared with the other stream
	size     uint64
}

func (h *holder) newStream(name string, secrets []string, patterns map[string]string) *stream {
	var decoder *wincmd.Decoder
	if page := codePage(); page != 0 && h.run.Run.Task == nil {
		decoder = wincmd.NewDecoder(page, name == futago.Stderr)
	}
	return &stream{
		decoder: decoder, masker: runoutput.NewMasker(secrets), search: runoutput.NewSearch(patterns),
		kept: output.NewStream(h.run.Dir(), name, h.run.Run.KeepOutput, h.run.KeepFiles), name: name, log: h.log,
	}
}

// Write implements [io.Writer]. It never fails.
func (s *stream) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pass(s.masker.Next(s.decoder.Next(p, false), false))
	return len(p), nil
}

func (s *stream) pass(masked []byte) {
	_, _ = s.kept.Write(masked) // never fails
	s.search.Add(masked)
	s.log.Add(s.name, s.size, masked)
	s.size += uint64(len(masked))
}

// End returns the output so far. Later output is discarded.
func (s *stream) End() futago.Output {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pass(s.masker.Next(s.decoder.Next(nil, true), true))
	s.captured = s.search.End()
	s.log = nil
	return s.kept.End()
}
