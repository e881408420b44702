package clusterfact

import (
	"github.com/futago/futago/internal/fact"
)

// Facts about nodes that move between hosts, and clusters that grow.
var (
	FilesSkipped = fact.Declare(fact.Kind{
		Code: "files-skipped", Params: "trigger node agent count example",
		English:  "trigger {trigger} skipped the files of node {node} that agent {agent} already had when the watch began: {count}, such as {example}",
		Japanese: "トリガー {trigger} は、監視の開始前からエージェント {agent} にあったノード {node} のファイルをスキップしました: {example} など {count} 件",
	})
	LogSkipped = fact.Declare(fact.Kind{
		Code: "log-skipped", Params: "monitor node agent bytes file",
		English:  "monitor {monitor} skipped {bytes} bytes of {file}, because node {node} moved to agent {agent}, which has different files",
		Japanese: "ノード {node} の移動先のエージェント {agent} ではファイルが異なるため、監視 {monitor} は {file} の {bytes} バイトをスキップしました",
	})
	JournalRotated = fact.Declare(fact.Kind{
		Code: "journal-rotated", Params: "monitor node",
		English:  "monitor {monitor} may have missed records, because the journal of node {node} no longer has the position up to which it had read",
		Japanese: "ノード {node} のジャーナルに読み取り済みの位置が残っていないため、監視 {monitor} はレコードを読み落とした可能性があります",
	})
	// LogSuperseded answers a report that was accepted without the records of some logs.
	LogSuperseded = fact.Declare(fact.Kind{
		Code:     "log-superseded",
		English:  "this agent no longer holds the position in a log",
		Japanese: "このエージェントはログの読み取り位置を保持していません",
	})
	SingleHost = fact.Declare(fact.Kind{
		Code:           "single-host",
		English:        "this cluster has one host, and no redundancy",
		Advice:         "to add a second, first choose a third vote (futago witness move --to INVITATION), then run futago setup on that host",
		Japanese:       "このクラスターはホストが 1 台で、冗長性がありません",
		JapaneseAdvice: "2 台目を追加するには、先に第三の票を選び（futago witness move --to INVITATION）、そのホストで futago setup を実行してください",
	})
	SettingDiffers = fact.Declare(fact.Kind{
		Code: "setting-differs", Params: "key member value other other_value",
		English:        "{key} is {value} on member {member}, but {other_value} on member {other}",
		Advice:         "make it the same in futago.toml on both hosts, and restart the one that you change",
		Japanese:       "{key} がメンバー {member} では {value}、メンバー {other} では {other_value} です",
		JapaneseAdvice: "両方のホストの futago.toml で同じ値にし、変更した方を再起動してください",
	})
	RunInterrupted = fact.Declare(fact.Kind{
		Code: "run-interrupted", Params: "run",
		English:  "run {run} loses its SSH session when the leader changes, and becomes indeterminate",
		Japanese: "実行 {run} はリーダーの交代で SSH セッションを失い、結果が不確定になります",
	})
)
