package alertfact

import (
	"github.com/futago/futago/internal/fact"
)

// ClusterRestored is the notice that each channel gets after a restore.
var ClusterRestored = fact.Declare(fact.Kind{
	Code: "cluster-restored", Params: "backup",
	English:  "Futago was restored from a backup of {backup}. Alerts that were sent since then get no end, so close them by hand; problems that persist are sent again",
	Japanese: "Futago は {backup} のバックアップから復元されました。それ以降に送信されたアラートの終了は通知されないため、手動で閉じてください。継続中の問題は再送されます",
})
