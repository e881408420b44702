package runlog

import (
	"compress/gzip"
	"io"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runoutput"
)

// Secrets masks output that has reached a manager. It overwrites each byte of a secret, so that
// the offsets of the output stay valid. The zero value masks nothing.
type Secrets struct{ masker *runoutput.Masker }

// NewSecrets masks values in all spellings that [runoutput.NewMasker] knows.
func NewSecrets(values []string) Secrets {
	if len(values) == 0 {
		return Secrets{}
	}
	return Secrets{runoutput.NewMasker(values)}
}

// None reports whether there is nothing to mask.
func (s Secrets) None() bool { return s.masker == nil }

// Result returns a copy of a result with its output and its detail masked. It accepts nil.
func (s Secrets) Result(r *futago.RunResult) *futago.RunResult {
	if r == nil || s.None() {
		return r
	}
	masked := *r
	masked.Detail = s.masker.Text(r.Detail)
	for _, o := range []*futago.Output{&masked.Stdout, &masked.Stderr} {
		m := s.masker.Overwriting()
		if o.Size > uint64(len(o.Tail)) {
			m.AfterGap(o.Tail)
		}
		if len(o.Tail) > 0 {
			o.Tail = m.Next(o.Tail, true)
		}
	}
	return &masked
}

// Log copies a packed log, with the secrets masked.
func (s Secrets) Log(to io.Writer, packed io.Reader) error {
	if s.None() {
		_, err := io.Copy(to, packed)
		return err
	}
	z := gzip.NewWriter(to)
	var next futago.OutputPlace
	write := func(parts []futago.OutputPart) error {
		var frames []byte
		for _, p := range parts {
			stream := slices.Index(streamNames[:], p.Stream)
			if gap := next.Pass(&p); gap > 0 {
				frames = appendOffset(frames, stream, p.Offset)
			}
			for data := range slices.Chunk(p.Data, maxFrame) {
				frames = appendData(frames, stream, data)
			}
		}
		_, err := z.Write(frames)
		return err
	}
	var filter Filter
	if err := Read(packed, func(p futago.OutputPart) error { return write(filter.Pass(s, p)) }); err != nil {
		return err
	}
	if err := write(filter.End()); err != nil {
		return err
	}
	return z.Close()
}

// Filter masks the parts of one run's output, however they split a secret. The zero value is ready for use.
type Filter struct{ streams [2]filteredStream }

type filteredStream struct {
	masker *runoutput.Masker // nil until there is a secret
	run    string
	// taken and passed are offsets. The bytes between them may be the start of a secret, and are held back.
	taken, passed uint64
}

// Pass takes the next part, and returns the parts that are now known to be safe.
func (f *Filter) Pass(s Secrets, p futago.OutputPart) (safe []futago.OutputPart) {
	stream := &f.streams[max(0, slices.Index(streamNames[:], p.Stream))]
	if stream.masker == nil && s.None() {
		return []futago.OutputPart{p}
	}
	if stream.masker == nil {
		stream.masker, stream.run = s.masker.Overwriting(), p.Run
	} else if !s.None() {
		stream.masker.Learn(s.masker)
	}
	if p.Offset > stream.taken {
		safe = stream.emit(safe, p.Stream, stream.masker.BeforeGap())
		stream.taken, stream.passed = p.Offset, p.Offset
		stream.masker.AfterGap(p.Data)
	}
	fresh := p.Data[min(stream.taken-p.Offset, uint64(len(p.Data))):]
	stream.taken += uint64(len(fresh))
	return stream.emit(safe, p.Stream, stream.masker.Next(fresh, p.Last))
}

// End returns what is held back, when the output has ended.
func (f *Filter) End() (safe []futago.OutputPart) {
	for i := range f.streams {
		if stream := &f.streams[i]; stream.masker != nil {
			safe = stream.emit(safe, streamNames[i], stream.masker.Next(nil, true))
		}
	}
	return safe
}

func (s *filteredStream) emit(parts []futago.OutputPart, name string, data []byte) []futago.OutputPart {
	if len(data) == 0 {
		return parts
	}
	part := futago.OutputPart{Run: s.run, Stream: name, Offset: s.passed, Data: data}
	s.passed += uint64(len(data))
	return append(parts, part)
}
