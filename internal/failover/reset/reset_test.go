package reset

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/fact"
)

func TestReset_IsNewsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		Announce(dir, "the kernel refuses")()
		synctest.Wait()
		last, news, err := Return(dir, time.Now())
		if err != nil || news || !last.At.IsZero() {
			t.Fatalf("after a failed reset: %+v, news %t, %v; want nothing", last, news, err)
		}

		Announce(dir, "group g cannot be stopped")
		const want = "Futago reset host a at 2000-01-01 00:00:00 UTC, and it was down for 42s: group g cannot be stopped"
		for _, wantNews := range []bool{true, false} {
			time.Sleep(42 * time.Second)
			last, news, err = Return(dir, time.Now())
			got := fact.Statement(Fact("a", last))
			if err != nil || news != wantNews || got != want {
				t.Errorf("got %q, news %t, %v; want %q, news %t", got, news, err, want, wantNews)
			}
		}
	})
}
