package alertfact

import (
	"github.com/futago/futago/internal/fact"
)

// ClusterRestored is the notice that each channel gets once a part of the history is lost.
var ClusterRestored = fact.Declare(fact.Kind{
	Code: "cluster-restored", Params: "backup",
	English:  "Futago has lost its history since {backup}, through a restore, a revert, a forced takeover or the choice between two histories. Alerts that were sent since then get no end, so close them by hand. Problems that checks still find are sent again. Alerts of events are not; futago replay lists them if the lost data remains",
	Japanese: "復元、巻き戻し、強制引き継ぎ、または 2 つの履歴からの選択により、Futago は {backup} 以降の履歴を失いました。それ以降に送信されたアラートの終了は通知されないため、手動で閉じてください。チェックが引き続き検出する問題は再送されます。イベントのアラートは再送されません。失われたデータが残っていれば futago replay で一覧を確認できます",
})
