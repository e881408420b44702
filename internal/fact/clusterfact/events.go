package clusterfact

import "github.com/futago/futago/internal/fact"

// The findings about events and their rules.
var (
	// LateEvents accompanies the search of a period.
	LateEvents = fact.Declare(fact.Kind{
		Code: "late-events", Params: "at",
		English:  "further events belong to this period by their senders' times, but arrived after it, from {at} on",
		Japanese: "送信元の時刻ではこの期間に属するイベントが、期間の後（{at} 以降）にも到着しています",
	})
)
