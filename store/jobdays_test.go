package store

import (
	"errors"
	"testing"

	"github.com/futago/futago/internal/private"
)

func TestHasJobDay(t *testing.T) {
	s, key := open(t, t.TempDir()), private.Key{}
	later := sessionOf("later", "")
	later.Day, later.Given = "1970-02-01", map[string]string{"day": "1970-02-02"}
	write(t, s, Applied{Index: 5, NextEvent: 1}, func(tx *Tx) error {
		err := errors.Join(
			tx.InsertSession(4, sessionOf("unmarked", "")), tx.BeginBegunDays(key, at(10)),
			tx.InsertSession(5, later), tx.MarkJobDay(key, "u", later.Day),
		)
		for date, want := range map[string]bool{"1970-01-01": true, "1970-01-02": false, "1970-02-01": true, "1970-02-02": false} {
			got, failure := tx.HasJobDay(key, "u", date, true)
			if got != want {
				t.Errorf("%s: got %t", date, got)
			}
			err = errors.Join(err, failure)
		}
		return err
	})
}
