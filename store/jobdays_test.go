package store

import (
	"errors"
	"testing"
)

func TestHasJobDay(t *testing.T) {
	s := open(t, t.TempDir())
	later := sessionOf("later", "")
	later.Day, later.Given = "1970-02-01", map[string]string{"day": "1970-02-02"}
	write(t, s, Applied{Index: 5, NextEvent: 1}, func(tx *Tx) error {
		err := errors.Join(
			tx.InsertSession(4, sessionOf("unmarked", "")), tx.BeginBegunDays(at(10)),
			tx.InsertSession(5, later), tx.MarkJobDay("u", later.Day),
		)
		for date, want := range map[string]bool{"1970-01-01": true, "1970-01-02": false, "1970-02-01": true, "1970-02-02": false} {
			got, failure := tx.HasJobDay("u", date, true)
			if got != want {
				t.Errorf("%s: got %t", date, got)
			}
			err = errors.Join(err, failure)
		}
		return err
	})
}
