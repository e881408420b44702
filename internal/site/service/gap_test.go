package service

import (
	"context"
	"testing"
	"time"

	"github.com/futago/futago/internal/resource/retention"
)

type shortened struct {
	Objects
	from time.Time
}

func (s shortened) Horizons(context.Context) (retention.Horizons, error) {
	return retention.Horizons{{History: retention.Events, From: s.from}}, nil
}

func TestGap(t *testing.T) {
	from := time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	for search, want := range map[Search]bool{
		{}:                           false,
		{Empty: true}:                true,
		{From: from, Empty: true}:    false,
		{From: from.Add(-time.Hour)}: true,
		{To: from.Add(time.Hour)}:    true,
	} {
		got := Gap(t.Context(), shortened{from: from}, retention.Events, search)
		if (got != nil) != want {
			t.Errorf("%+v: got %v, want a gap: %t", search, got, want)
		}
	}
}
