package runlog

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"io"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
)

// Unsealed has the secrets that a release before 0.7.0 stored in an order in clear. The run's output
// was not masked either, so that is done when it is read.
type Unsealed []string

// UnsealedOf returns those of a stored order, the longest first.
func UnsealedOf(o *futago.RunOrder) Unsealed {
	list := slices.DeleteFunc(resource.Secrets(o), credential.IsSealed)
	slices.SortFunc(list, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	return list
}

// Mask replaces each byte of a secret with an asterisk, so that the offsets of the output stay valid.
func (u Unsealed) Mask(output []byte) []byte {
	for _, secret := range u {
		output = bytes.ReplaceAll(output, []byte(secret), bytes.Repeat([]byte("*"), len(secret)))
	}
	return output
}

// MaskRun masks the output in a run's results.
func (u Unsealed) MaskRun(run *futago.Run) {
	run.Result = u.maskResult(run.Result)
	run.Evidence = u.maskResult(run.Evidence)
}

func (u Unsealed) maskResult(r *futago.RunResult) *futago.RunResult {
	if r == nil || len(u) == 0 {
		return r
	}
	masked := *r
	masked.Stdout.Tail = u.Mask(r.Stdout.Tail)
	masked.Stderr.Tail = u.Mask(r.Stderr.Tail)
	return &masked
}

// MaskLog returns a packed log with the secrets masked. Unless it fails, the result replaces packed.
func (u Unsealed) MaskLog(packed io.ReadCloser) (io.ReadCloser, error) {
	if len(u) == 0 {
		return packed, nil
	}
	// A secret can span frames, so each stream is masked as a whole and then cut as it was.
	type piece struct {
		stream, size int
		offset       uint64
	}
	var pieces []piece
	var streams [2][]byte
	err := Read(packed, func(p futago.OutputPart) error {
		stream := slices.Index(streamNames[:], p.Stream)
		streams[stream] = append(streams[stream], p.Data...)
		pieces = append(pieces, piece{stream, len(p.Data), p.Offset})
		return nil
	})
	if err != nil {
		return nil, err
	}
	streams = [2][]byte{u.Mask(streams[0]), u.Mask(streams[1])}
	var frames []byte
	var next [2]uint64
	for _, p := range pieces {
		if p.offset != next[p.stream] {
			frames = appendOffset(frames, p.stream, p.offset)
		}
		frames = appendData(frames, p.stream, streams[p.stream][:p.size])
		streams[p.stream] = streams[p.stream][p.size:]
		next[p.stream] = p.offset + uint64(p.size)
	}
	var masked bytes.Buffer
	z := gzip.NewWriter(&masked)
	if _, err := z.Write(frames); err != nil {
		return nil, err
	}
	if err := z.Close(); err != nil {
		return nil, err
	}
	return io.NopCloser(&masked), packed.Close()
}
