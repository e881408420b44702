package budget

import (
	"bytes"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/httpapi/internal/slots"
)

func TestReplyArrivesWholeWhereverItWaits(t *testing.T) {
	reply := make([]byte, 12<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(reply)
	ample := func() int64 { return 1 << 40 }
	steps := 0
	shrinking := func() int64 {
		steps++
		return int64(3-steps) * fileStep
	}
	for name, c := range map[string]struct {
		disk  Disk
		waits bool
	}{
		"ample disk":  {Disk{t.TempDir(), ample}, true},
		"disk fills":  {Disk{t.TempDir(), shrinking}, false},
		"broken disk": {Disk{t.TempDir() + "/absent", ample}, false},
		"no disk":     {Disk{}, false},
	} {
		b, w := New(1<<30, c.disk), httptest.NewRecorder()
		q := b.Open(w, slots.Caller{})
		if err := q.Reserve(t.Context(), Need{Bytes: 1 << 20}); err != nil {
			t.Fatal(err)
		}
		for part := range slices.Chunk(reply, 50_000) {
			if _, err := q.Write(part); err != nil {
				t.Fatal(name, err)
			}
		}
		if waits := w.Body.Len() == 0; waits != c.waits {
			t.Errorf("%s: the client has %d bytes before the work has ended", name, w.Body.Len())
		}
		if files, _ := os.ReadDir(c.disk.Dir); len(files) > 0 {
			t.Errorf("%s: a crash would leave %v", name, files)
		}
		q.Send()
		q.Close()
		if !bytes.Equal(w.Body.Bytes(), reply) {
			t.Errorf("%s: the client got %d other bytes", name, w.Body.Len())
		}
		if used := b.ordinary.used + b.unsent.used + b.unsentOnDisk.used; used != 0 {
			t.Errorf("%s: %d bytes stay reserved", name, used)
		}
	}
}

func TestOneSourceLeavesHalfOfTheSpool(t *testing.T) {
	p := newPool(100)
	first, second := p.claim(slots.Caller{Name: "a"}, 0, nil), p.claim(slots.Caller{Name: "a"}, 0, nil)
	if !first.raiseWithinShare(40) || second.raiseWithinShare(20) || !p.claim(slots.Caller{Name: "b"}, 0, nil).raiseWithinShare(20) {
		t.Errorf("the sources have %v", p.sources)
	}
}

// stalledReader reads nothing, until a deadline in the past disconnects it.
type stalledReader struct {
	*httptest.ResponseRecorder
	gone chan struct{}
}

func (c stalledReader) Write([]byte) (int, error) {
	<-c.gone
	return 0, os.ErrDeadlineExceeded
}

func (c stalledReader) SetWriteDeadline(t time.Time) error {
	if t.Before(time.Now()) {
		close(c.gone)
	}
	return nil
}

func TestStalledReaderWithoutASpoolYieldsItsMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, need := New(1<<30, Disk{}), Need{Bytes: 96 << 20}
		stalled := b.Open(stalledReader{httptest.NewRecorder(), make(chan struct{})}, slots.Caller{Name: "a"})
		if err := stalled.Reserve(t.Context(), need); err != nil {
			t.Fatal(err)
		}
		go func() {
			defer stalled.Close()
			_, _ = stalled.Write(make([]byte, 8<<20))
		}()
		began := time.Now()
		err := b.Open(httptest.NewRecorder(), slots.Caller{Name: "b"}).Reserve(t.Context(), need)
		if took := time.Since(began); err != nil || took < stall || took > stall+time.Second {
			t.Errorf("got %v after %s", err, took)
		}
	})
}

func TestParallelListsOfOneSourceTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(1<<30, Disk{})
		list := func(name string) time.Duration {
			q, began := b.Open(httptest.NewRecorder(), slots.Caller{Name: name}), time.Now()
			defer q.Close()
			if err := q.Reserve(t.Context(), Need{Bytes: 48 << 20}); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			waited := time.Since(began)
			time.Sleep(time.Second)
			return waited
		}
		var lists sync.WaitGroup
		for range 20 {
			lists.Go(func() { list("token wall") })
		}
		synctest.Wait()
		if waited := list("token other"); waited > 0 {
			t.Errorf("another source waited %s", waited)
		}
		lists.Wait()
	})
}
