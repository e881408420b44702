package clusterfact

import "github.com/futago/futago/internal/fact"

// The decisions that a restore or a forced takeover leaves to an operator.
var (
	LostSessions = fact.Declare(fact.Kind{
		Code: "lost-history-sessions", Params: "since count",
		English:        "the history from {since} is lost, and job sessions that may have run in it are held ({count})",
		Advice:         "see futago sessions --open, then release or stop each",
		Japanese:       "{since} 以降の履歴が失われたため、その間に進んだ可能性のあるジョブセッションを保留しています（{count} 件）",
		JapaneseAdvice: "futago sessions --open で確認し、それぞれ保留解除または停止してください",
	})
	LostWork = fact.Declare(fact.Kind{
		Code: "lost-history-work", Params: "since count",
		English:        "the history from {since} is lost, and some work has an unknown outcome ({count})",
		Advice:         "see futago job owed, then accept, retry or waive each",
		Japanese:       "{since} 以降の履歴が失われており、結果が不明な作業があります（{count} 件）",
		JapaneseAdvice: "futago job owed で確認し、それぞれ完了扱い、再試行、または免除してください",
	})
	LostRun = fact.Declare(fact.Kind{
		Code: "lost-history-run", Params: "run",
		English:        "run {run} from a lost part of the history is still running, so units that run alone and may have started it wait for it",
		Advice:         "let it finish, or terminate its process on that node",
		Japanese:       "失われた履歴の中の実行 {run} が続いているため、それを開始した可能性のある単独実行のユニットはその終了を待ちます",
		JapaneseAdvice: "終了を待つか、そのノードでプロセスを終了してください",
	})
	LostMirror = fact.Declare(fact.Kind{
		Code: "lost-history-mirror", Params: "since group",
		English:        "the history from {since} is lost, so it is unknown which copy of the mirror of group {group} is current",
		Advice:         "connect both hosts, or see futago groups accept-loss {group}",
		Japanese:       "{since} 以降の履歴が失われたため、グループ {group} のミラーのどちらのコピーが最新か不明です",
		JapaneseAdvice: "両方のホストを接続するか、futago groups accept-loss {group} を参照してください",
	})
)
