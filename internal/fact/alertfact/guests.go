package alertfact

import (
	"github.com/futago/futago/internal/fact"
)

// The alert guest-paused.
var (
	GuestPaused = fact.Declare(fact.Kind{
		Code: "guest-paused", Params: "guest host",
		English:  "guest {guest} is paused on {host}",
		Japanese: "ゲスト {guest} は {host} で一時停止しています",
	})
	GuestResumed = fact.Declare(fact.Kind{
		Code:     "guest-resumed",
		English:  "the guest runs again",
		Japanese: "ゲストは再び動作しています",
	})
	GuestRemoved = fact.Declare(fact.Kind{
		Code:     "guest-removed",
		English:  "the guest was removed",
		Japanese: "ゲストは削除されました",
	})
)
