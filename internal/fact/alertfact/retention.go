package alertfact

import (
	"github.com/futago/futago/internal/fact"
)

// What retention has deleted.
var (
	HistoryGap = fact.Declare(fact.Kind{
		Code: "history-gap", Params: "history from",
		English:  "the history of {history} is complete only from {from}; earlier entries were deleted",
		Japanese: "{history} の履歴がすべて残っているのは {from} 以降です。それより前の記録は削除されています",
	})
	HistoryShortened = fact.Declare(fact.Kind{
		Code: "history-shortened", Params: "history limit days",
		English:        "{limit} has deleted {history} that the retention policy keeps for up to {days} days",
		Advice:         "raise that limit or lower the days with futago retention edit default",
		Japanese:       "保持ポリシーでは最長 {days} 日間保持する {history} が、{limit} により削除されました",
		JapaneseAdvice: "futago retention edit default でこの上限を上げるか、日数を減らしてください",
	})
	HistoryFits = fact.Declare(fact.Kind{
		Code:     "history-fits",
		English:  "the current limit has deleted nothing within the days of the retention policy",
		Japanese: "現在の上限では、保持ポリシーの日数内の記録は削除されていません",
	})
)
