package report

import (
	"reflect"
	"testing"
)

func FuzzDayRow(f *testing.F) {
	f.Add([]byte{1, flagAllUp})
	f.Add([]byte{1, 3, 2, 0, 9, 5, 5, 1, 9, 5})
	f.Fuzz(func(t *testing.T, data []byte) {
		row := dayRow{Day: 20_000, Checks: data}
		first, second := new(outcome), new(outcome)
		if row.extend(map[uint32]*outcome{1: first}, row.span()) != nil {
			return
		}
		row.encode(map[uint32]*outcome{1: first})
		err := row.extend(map[uint32]*outcome{1: second}, row.span())
		if err != nil || (!second.omitted && !reflect.DeepEqual(first, second)) {
			t.Errorf("got %+v and %v, want %+v", second, err, first)
		}
	})
}
