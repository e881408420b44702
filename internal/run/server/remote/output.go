package remote

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/task"
)

// followedBytes is how far a follower may fall behind in each stream.
const followedBytes = 1 << 20

// followersReturn is how long a new leader keeps that much for the followers of the last one.
const followersReturn = time.Minute

// output masks, searches and buffers a run's streams. Followers see only bytes whose offsets
// are in the log, so their positions stay valid with the next leader.
type output struct {
	mu        sync.Mutex
	streams   [2]stream
	followers int
	closed    bool
	resumed   time.Time        // zero if no earlier leader has read any output
	log       *runlog.Recorder // may be nil
}

var streamNames = [2]string{futago.Stdout, futago.Stderr}

type stream struct {
	futago.Output
	of        *output
	name      string
	masker    *runoutput.Masker
	search    *runoutput.Search
	published uint64
	sought    runoutput.Sought
}

func newOutput(saved [2]futago.Output, secrets []string, inStdout runoutput.Sought) *output {
	o := &output{}
	if saved[0].Size+saved[1].Size > 0 {
		o.resumed = time.Now()
	}
	for i, sought := range []runoutput.Sought{inStdout, {}} {
		search := runoutput.NewSearch(sought)
		search.Add(saved[i].Tail)
		o.streams[i] = stream{saved[i], o, streamNames[i], runoutput.NewMasker(secrets), search, saved[i].Size, sought}
	}
	return o
}

func (o *output) stdout() io.Writer { return &o.streams[0] }
func (o *output) stderr() io.Writer { return &o.streams[1] }

func (s *stream) Write(p []byte) (int, error) {
	s.of.mu.Lock()
	defer s.of.mu.Unlock()
	s.add(s.masker.Next(p, false))
	return len(p), nil
}

// seek sets the offset of the next byte. Going back discards a checkpoint, whose bytes are read again.
func (s *stream) seek(offset uint64) {
	s.of.mu.Lock()
	defer s.of.mu.Unlock()
	if offset < s.Size {
		s.search = runoutput.NewSearch(s.sought)
		s.published = offset
	}
	if offset != s.Size {
		s.Output = futago.Output{Size: offset}
	}
}

// add never overwrites bytes, so slices of Tail can be shared.
func (s *stream) add(p []byte) {
	keep := futago.MaxKeptOutput
	if s.of.followers > 0 || time.Since(s.of.resumed) < followersReturn {
		keep = followedBytes
	}
	s.search.Add(p)
	s.of.log.Add(s.name, s.Size, p)
	s.Size, s.Tail = s.Size+uint64(len(p)), last(append(s.Tail, p...), keep)
}

func last(b []byte, n int) []byte { return b[max(0, len(b)-max(0, n)):] }

// flush ends the streams, and enters what the patterns found in a result.
func (o *output) flush(res *futago.RunResult) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i := range o.streams {
		o.streams[i].add(o.streams[i].masker.Next(nil, true))
	}
	o.streams[0].search.End()
	o.streams[0].search.Report(res)
}

func (o *output) tails(limit int) (tails [2]futago.Output) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i, s := range o.streams {
		tails[i] = futago.Output{Size: s.Size, Tail: last(s.Tail, limit)}
	}
	return tails
}

// due reports whether there is new output that is overdue for a checkpoint, or awaited.
func (o *output) due(overdue bool) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return (overdue || o.followers > 0) && (o.streams[0].Size > o.streams[0].published || o.streams[1].Size > o.streams[1].published)
}

func (o *output) publish(committed [2]futago.Output) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.streams[0].published, o.streams[1].published = committed[0].Size, committed[1].Size
}

func (o *output) close() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.closed = true
}

func (o *output) addFollowers(n int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.followers += n
}

// after returns the published output behind a place, and advances it.
func (o *output) after(run string, place *futago.OutputPlace) (parts []futago.OutputPart, closed bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i, name := range streamNames {
		s, at := &o.streams[i], place.Of(name)
		first := s.Size - uint64(len(s.Tail))
		for from := max(*at, first); from < s.published; from = *at {
			*at = min(s.published, from+futago.MaxKeptOutput)
			parts = append(parts, futago.OutputPart{Run: run, Stream: name, Offset: from, Data: s.Tail[from-first : *at-first]})
		}
	}
	return parts, o.closed
}

// Follow passes a run's live output to take. It returns nil if there is no more here, which
// does not mean that the run has ended.
func (r *Runner) Follow(ctx context.Context, run string, from futago.OutputPlace, take func(futago.OutputPart) error) error {
	entry, found := r.outputs.Load(run)
	if !found {
		return nil
	}
	o := entry.(*output)
	o.addFollowers(1)
	defer o.addFollowers(-1)
	for ; ctx.Err() == nil; task.Sleep(ctx, tickInterval/5) {
		parts, closed := o.after(run, &from)
		for _, p := range parts {
			if err := take(p); err != nil {
				return err
			}
		}
		if closed {
			return nil
		}
	}
	return ctx.Err()
}
