package store

import (
	"bytes"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlySmallBatchesOfSamplesWaitForTheirCheckpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, t.TempDir())
		commit := func(marker string, deferred int) {
			write(t, s, Applied{Index: 1, NextEvent: 1}, func(tx *Tx) error {
				tx.DeferCheckpoint(deferred)
				return tx.PutState(marker, []byte(marker))
			})
		}
		expect := func(marker string, after time.Duration, copied bool) {
			t.Helper()
			time.Sleep(after)
			synctest.Wait()
			file, err := os.ReadFile(s.Path())
			noError(t, err)
			if bytes.Contains(file, []byte(marker)) != copied {
				t.Errorf("%s: after %s, copied is not %t", marker, after, copied)
			}
		}
		commit("first batch", 100)
		expect("first batch", deferredFor/2, false)
		commit("second batch", 100)
		expect("second batch", deferredFor/2, true)
		commit("third batch", 100)
		commit("other change", 0)
		expect("other change", checkpointEvery, true)
		commit("large batch", deferredBytes)
		expect("large batch", checkpointEvery, true)
	})
}
