package clusterfact

import "github.com/futago/futago/internal/fact"

// The findings about events and their rules.
var (
	RuleNeverRaises = fact.Declare(fact.Kind{
		Code: "rule-never-raises", Params: "rule",
		English:        "rule {rule} can never raise an alert, because its clear also matches its own event",
		Advice:         "narrow its clear with futago rule edit {rule}",
		Japanese:       "ルール {rule} は、clear が自身のイベントにも一致するため、アラートを発生させることができません",
		JapaneseAdvice: "futago rule edit {rule} で clear の条件を絞ってください",
	})
	// LateEvents accompanies the search of a period.
	LateEvents = fact.Declare(fact.Kind{
		Code: "late-events", Params: "at",
		English:  "further events belong to this period by their senders' times, but arrived after it, from {at} on",
		Japanese: "送信元の時刻ではこの期間に属するイベントが、期間の後（{at} 以降）にも到着しています",
	})
)
