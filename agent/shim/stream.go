package shim

import (
	"sync"

	"github.com/futago/futago/agent/output"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/wincmd"
)

// stream masks secrets, then keeps and searches the output. It is safe for concurrent use.
type stream struct {
	mu       sync.Mutex
	decoder  *wincmd.Decoder // nil except on Windows
	masker   *runoutput.Masker
	search   *runoutput.Search
	kept     *output.Stream
	withheld *runoutput.Withheld // nil unless the job prints a secret
	name     string
	log      *runlog.Recorder // shared with the other stream
	size     uint64
}

func (h *holder) newStream(name string, secrets []string, sought runoutput.Sought) *stream {
	var decoder *wincmd.Decoder
	if page := codePage(); page != 0 && h.run.Run.Task == nil {
		decoder = wincmd.NewDecoder(page, name == futago.Stderr)
	}
	s := &stream{
		decoder: decoder, masker: runoutput.NewMasker(secrets), search: runoutput.NewSearch(sought),
		kept: output.NewStream(h.run.Dir(), name, h.run.Run.KeepOutput, h.run.KeepFiles), name: name, log: h.log,
	}
	if len(h.run.Run.SecretValues) > 0 {
		s.withheld = &runoutput.Withheld{}
	}
	return s
}

// Write implements [io.Writer]. It never fails.
func (s *stream) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pass(s.masker.Next(s.decoder.Next(p, false), false))
	return len(p), nil
}

func (s *stream) pass(masked []byte) {
	s.search.Add(masked)
	if s.withheld != nil {
		s.withheld.Add(masked)
	} else {
		s.keep(masked)
	}
}

func (s *stream) keep(masked []byte) {
	_, _ = s.kept.Write(masked) // never fails
	s.log.Add(s.name, s.size, masked)
	s.size += uint64(len(masked))
}

// endOutput returns both streams so far, without the secret values that either has printed. Later output is discarded.
func (h *holder) endOutput() (stdout, stderr futago.Output) {
	both := []*stream{h.stdout, h.stderr}
	for _, s := range both {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.pass(s.masker.Next(s.decoder.Next(nil, true), true))
		s.search.End()
	}
	for _, s := range both {
		if s.withheld != nil {
			s.keep(s.withheld.Release(h.run.Run.SecretValues, h.stdout.search, h.stderr.search))
		}
		s.log = nil
	}
	return h.stdout.kept.End(), h.stderr.kept.End()
}
