package inputfact

import "github.com/futago/futago/internal/fact"

// Why an object can never do its job.
var (
	ShellOperator = fact.Declare(fact.Kind{
		Code: "shell-operator", Params: "operator",
		English:  "command.run: has no shell, so {operator} is only an argument; write run: [sh, -c, COMMAND]",
		Japanese: "command.run: シェルを使わないため、{operator} は単なる引数です。run: [sh, -c, COMMAND] と書いてください",
	})
	UnreachableLimits = fact.Declare(fact.Kind{
		Code: "unreachable-limits", Params: "metric",
		English:  "thresholds.{metric}: no value from 0 to 100 raises an alert; correct the limits, add inclusive: true to a limit of 100, or remove the threshold to only record the value",
		Japanese: "thresholds.{metric}: 0 から 100 のどの値でもアラートになりません。しきい値を修正するか、100 のしきい値に inclusive: true を追加するか、値を記録するだけならしきい値を削除してください",
	})
	UpperLimits = fact.Declare(fact.Kind{
		Code: "upper-limits", Params: "metric",
		English:  "thresholds.{metric}: low values raise no alert; write below: true with critical under warning, or below: false for upper limits",
		Japanese: "thresholds.{metric}: 値が低くてもアラートになりません。critical を warning より小さくして below: true を、上限なら below: false を指定してください",
	})
	IgnoresEverything = fact.Declare(fact.Kind{
		Code:     "ignores-everything",
		English:  "log.ignore: matches every record that would be sent; narrow it, for example by removing a | at its start or end",
		Japanese: "log.ignore: 送信対象のすべてのレコードに一致します。先頭や末尾の | を削除するなどして、条件を絞ってください",
	})
	ExceptsEverything = fact.Declare(fact.Kind{
		Code: "excepts-everything", Params: "entry",
		English:  "{entry}: leaves out every alert that the route selects; narrow that entry, or remove it",
		Japanese: "{entry}: ルートが選択するすべてのアラートを除外します。この項目の条件を絞るか、削除してください",
	})
	RouteLacksInfo = fact.Declare(fact.Kind{
		Code:     "route-lacks-info",
		English:  "priorities: job-started and job-ended have the priority info, which a route sends only if it is listed; write priorities: [info]",
		Japanese: "priorities: job-started と job-ended の優先度は info で、ルートは指定された場合にのみ送信します。priorities: [info] と書いてください",
	})
	SelectsEverything = fact.Declare(fact.Kind{
		Code:     "selects-everything",
		English:  "all: the silence has no selector, so it would withhold every alert; write all: true if that is meant",
		Japanese: "all: 条件がないため、すべてのアラートを抑止します。それでよければ all: true を指定してください",
	})
	AllWithSelector = fact.Declare(fact.Kind{
		Code:     "all-with-selector",
		English:  "all: cannot be combined with fields that select alerts",
		Japanese: "all: アラートを選択するフィールドとは併用できません",
	})
	UnfencedGroup = fact.Declare(fact.Kind{
		Code: "unfenced-group", Params: "group resource host",
		English:        "group {group}: {host} is a virtual machine without a fence device, so after a pause it would use {resource} together with the other host",
		Advice:         "add a fence device for each host or a mirror, or write unfenced: true to accept that",
		Japanese:       "グループ {group}: {host} はフェンスデバイスのない仮想マシンのため、一時停止の後に {resource} をもう一方のホストと同時に使うおそれがあります",
		JapaneseAdvice: "各ホストのフェンスデバイスかミラーを追加するか、このリスクを受け入れる場合は unfenced: true を指定してください",
	})
)

// Changes that lose work or data, and need a word that says so.
var (
	NeedsForce = fact.Declare(fact.Kind{
		Code: "needs-force", Params: "losses",
		English:        "nothing was changed, because {losses}",
		Advice:         "use --force to accept that",
		Japanese:       "何も変更していません。理由: {losses}",
		JapaneseAdvice: "受け入れる場合は --force を指定してください",
	})
	OwedWorkNeedsForce = fact.Declare(fact.Kind{
		Code: "owed-work-needs-force", Params: "losses",
		English:        "nothing was changed, because {losses}",
		Advice:         "finish that work with futago job retry, give it up with futago job waive, or use --force",
		Japanese:       "何も変更していません。理由: {losses}",
		JapaneseAdvice: "futago job retry で完了するか、futago job waive で放棄するか、--force を指定してください",
	})
	EndsBacklogs = fact.Declare(fact.Kind{
		Code: "ends-backlogs", Params: "destinations",
		English:  "this discards the backlog of these failing destinations: {destinations}",
		Japanese: "障害中の次の転送先の未送信データを破棄します: {destinations}",
	})
	AlertsOweWork = fact.Declare(fact.Kind{
		Code: "alerts-owe-work", Params: "alerts",
		English:        "these alerts stay open, because every run of their jobs counts and some are owed: {alerts}",
		Advice:         "finish that work with futago job retry, or give it up with futago job waive",
		Japanese:       "毎回の実行が必要なジョブに未完了の作業があるため、次のアラートは解決しません: {alerts}",
		JapaneseAdvice: "futago job retry で完了するか、futago job waive で放棄してください",
	})
	FolderIsEmpty = fact.Declare(fact.Kind{
		Code: "folder-is-empty", Params: "folder objects",
		English:        "the folder {folder} is empty, and --prune would remove {objects}",
		Advice:         "check out its files, as with git submodule update --init, or remove the folder",
		Japanese:       "フォルダー {folder} が空で、--prune は {objects} を削除してしまいます",
		JapaneseAdvice: "git submodule update --init などでファイルを取得するか、フォルダーを削除してください",
	})
	FileIsEmpty = fact.Declare(fact.Kind{
		Code: "file-is-empty", Params: "file objects",
		English:        "{file} has no document, so --prune would remove {objects}",
		Advice:         "write [] in it if it is meant to be empty",
		Japanese:       "{file} にドキュメントがないため、--prune は {objects} を削除してしまいます",
		JapaneseAdvice: "空でよければ [] と書いてください",
	})
)
