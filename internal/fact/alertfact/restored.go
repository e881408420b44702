package alertfact

import (
	"github.com/futago/futago/internal/fact"
)

// ClusterRestored is the notice that each channel gets after a restore or a forced takeover.
var ClusterRestored = fact.Declare(fact.Kind{
	Code: "cluster-restored", Params: "backup",
	English:  "Futago has lost its history since {backup}, through a restore or a forced takeover. Alerts that were sent since then get no end, so close them by hand; problems that persist are sent again",
	Japanese: "復元または強制引き継ぎにより、Futago は {backup} 以降の履歴を失いました。それ以降に送信されたアラートの終了は通知されないため、手動で閉じてください。継続中の問題は再送されます",
})
