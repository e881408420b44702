package groupfact

import "github.com/futago/futago/internal/fact"

// What a group knows of the sambamon and nfsmon commands of its scripts.
var (
	AwaitsVerdict = fact.Declare(fact.Kind{
		Code: "group-awaits-verdict", Params: "host resource",
		English:  "the sambamon or nfsmon of resource {resource} has not passed a check on host {host} yet",
		Japanese: "ホスト {host} で、リソース {resource} の sambamon または nfsmon の検査がまだ成功していません",
	})
	BadVerdict = fact.Declare(fact.Kind{
		Code: "group-bad-verdict", Params: "host resource verdict",
		English:        "the sambamon or nfsmon of resource {resource} has the verdict {verdict} on host {host}, so clients may be refused",
		Advice:         "read its messages in futago events, repair the server, and restart or move the group",
		Japanese:       "ホスト {host} で、リソース {resource} の sambamon または nfsmon の判定が {verdict} です。クライアントが接続できない可能性があります",
		JapaneseAdvice: "futago events でメッセージを確認し、サーバーを修復してから、グループを再起動または移動してください",
	})
	CommandPaused = fact.Declare(fact.Kind{
		Code: "monitor-command-paused", Params: "host resources",
		English:        "the sambamon or nfsmon of resource {resources} is paused on host {host}",
		Advice:         "run it there with -continue after the maintenance",
		Japanese:       "ホスト {host} で、リソース {resources} の sambamon または nfsmon が一時停止中です",
		JapaneseAdvice: "メンテナンスの後に、そのホストで -continue を付けて実行してください",
	})
)
