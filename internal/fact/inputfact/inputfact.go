// Package inputfact declares the facts about mistakes in a request.
package inputfact

import (
	"fmt"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// Mistakes in a request.
var (
	NotOneOf = fact.Declare(fact.Kind{
		Code: "not-one-of", Params: "value choices",
		English:  "{value} is not one of {choices}",
		Japanese: "{value} は使えません。{choices} のいずれかにしてください",
	})
	NeedsCondition = fact.Declare(fact.Kind{
		Code:     "needs-condition",
		English:  "needs a condition; pattern \"^\" matches every event",
		Japanese: "条件が必要です。pattern \"^\" はすべてのイベントに一致します",
	})
	InField = fact.Declare(fact.Kind{
		Code: "in-field", Params: "field cause",
		English:  "{field}: {cause}",
		Japanese: "{field}: {cause}",
	})
	ManyMistakes = fact.Declare(fact.Kind{
		Code: "many-mistakes", Params: "count cause",
		English:        "the request has {count} mistakes, and these are the first: {cause}",
		Advice:         "correct the request; /openapi.yaml describes it",
		Japanese:       "リクエストに {count} 件の誤りがあります。最初の誤り: {cause}",
		JapaneseAdvice: "リクエストを修正してください。形式は /openapi.yaml にあります",
	})
	UncountedMistakes = fact.Declare(fact.Kind{
		Code: "uncounted-mistakes", Params: "count cause",
		English:        "the request has at least {count} mistakes, and these are the first: {cause}",
		Advice:         "correct the request; /openapi.yaml describes it",
		Japanese:       "リクエストに {count} 件以上の誤りがあります。最初の誤り: {cause}",
		JapaneseAdvice: "リクエストを修正してください。形式は /openapi.yaml にあります",
	})
	WrongFields = fact.Declare(fact.Kind{
		Code: "wrong-fields", Params: "fields",
		English:        "{;fields}",
		Advice:         "correct the request; /openapi.yaml describes it",
		Japanese:       "{;fields}",
		JapaneseAdvice: "リクエストを修正してください。形式は /openapi.yaml にあります",
	})
)

// Unlisted is the error of a field whose value is not one of its choices.
func Unlisted[T ~string](field, value string, choices []T) error {
	names := make([]string, len(choices))
	for i, choice := range choices {
		names[i] = string(choice)
	}
	return InField.Error(futago.CodeInvalid, field, NotOneOf.New(fmt.Sprintf("%.64q", value), strings.Join(names, ", ")))
}

// A mistake in a display.
var (
	BadOrigins = fact.Declare(fact.Kind{
		Code: "bad-origins", Params: "limit",
		English:  "embed_in: takes up to {limit} origins without a path, such as https://intranet.example.com",
		Japanese: "embed_in: https://intranet.example.com のようなパスのないオリジンを {limit} 個まで指定できます",
	})
)

// Thresholds in the wrong order.
var (
	WarningAboveCritical = fact.Declare(fact.Kind{
		Code: "warning-above-critical", Params: "critical",
		English:        "warning is beyond critical, which is {critical}",
		Advice:         "raise critical too, or set below if low values are the problem",
		Japanese:       "警告のしきい値が、危険のしきい値 {critical} を越えています",
		JapaneseAdvice: "危険のしきい値も引き上げてください。低い値が問題の場合は below を設定してください",
	})
	WarningBelowCritical = fact.Declare(fact.Kind{
		Code: "warning-below-critical", Params: "critical",
		English:        "warning is beyond critical, which is {critical}",
		Advice:         "lower critical too",
		Japanese:       "警告のしきい値が、危険のしきい値 {critical} を越えています",
		JapaneseAdvice: "危険のしきい値も引き下げてください",
	})
)

// Monitors that several nodes share.
var (
	SharedMonitor = fact.Declare(fact.Kind{
		Code: "shared-monitor", Params: "count nodes",
		English:  "This monitor checks {count} nodes, and a change applies to all of them: {nodes}. To change only one, use Edit on that node's page.",
		Japanese: "この監視は {count} ノードが対象で、変更はすべてに適用されます: {nodes}。1 つのノードだけを変更するには、そのノードのページで編集してください。",
	})
	VariableUnused = fact.Declare(fact.Kind{
		Code: "variable-unused", Params: "monitor variable",
		English:        "monitor {monitor} no longer uses {variable}, so it would not check this node's value",
		Advice:         "put the variable back in that monitor",
		Japanese:       "監視 {monitor} は {variable} を使わなくなっているため、このノードの値はチェックされません",
		JapaneseAdvice: "その監視に変数を戻してください",
	})
)

// A change of a template.
var (
	FileOverridesTemplate = fact.Declare(fact.Kind{
		Code: "file-overrides-template", Params: "template objects",
		English:        "these objects do not follow template {template}, because the files define them: {objects}",
		Advice:         "change them there too, or delete them from the files",
		Japanese:       "次のオブジェクトはファイルで定義されているため、テンプレート {template} に追従しません: {objects}",
		JapaneseAdvice: "ファイル側も変更するか、ファイルから削除してください",
	})
	ChecksPaused = fact.Declare(fact.Kind{
		Code: "checks-paused", Params: "template nodes",
		English:        "the checks of template {template} stay paused on {nodes}",
		Advice:         "to resume them, run futago monitor resume {template} NODE",
		Japanese:       "テンプレート {template} のチェックは {nodes} で一時停止されたままです",
		JapaneseAdvice: "再開するには futago monitor resume {template} NODE を実行してください",
	})
	TemplateInUse = fact.Declare(fact.Kind{
		Code: "template-in-use", Params: "template users",
		English:        "template {template} still monitors {users}",
		Advice:         "drop it there first, or set force to remove its monitors",
		Japanese:       "テンプレート {template} はまだ {users} を監視しています",
		JapaneseAdvice: "先にそこから外すか、force を指定して監視ごと削除してください",
	})
	EditsKept = fact.Declare(fact.Kind{
		Code: "edits-kept", Params: "monitor fields template",
		English:  "monitor {monitor} keeps its edits of {fields}, and so differs from template {template}",
		Japanese: "監視 {monitor} は {fields} の編集内容を保持するため、テンプレート {template} とは異なります",
	})
	EditsReplaced = fact.Declare(fact.Kind{
		Code: "edits-replaced", Params: "template fields monitor",
		English:  "this change of template {template} discards the edits of {fields} in monitor {monitor}",
		Japanese: "テンプレート {template} のこの変更により、監視 {monitor} の {fields} の編集内容は失われます",
	})
	MonitorAdopted = fact.Declare(fact.Kind{
		Code: "monitor-adopted", Params: "monitor template member",
		English:        "monitor {monitor} has the name and fields of {member} in template {template}, so that template will change and remove it",
		Advice:         "if it is your own, set it again with an empty from",
		Japanese:       "監視 {monitor} は名前とフィールドがテンプレート {template} の {member} と一致するため、そのテンプレートによって変更、削除されます",
		JapaneseAdvice: "独自の監視であれば、from を空にして設定し直してください",
	})
	MemberMissing = fact.Declare(fact.Kind{
		Code: "template-monitor-missing", Params: "on monitor template",
		English:        "{on} lacks monitor {monitor} of template {template}, and does not get it back",
		Advice:         "to restore it, run futago template update {template} --restore",
		Japanese:       "{on} にはテンプレート {template} の監視 {monitor} がなく、再作成もされません",
		JapaneseAdvice: "復元するには futago template update {template} --restore を実行してください",
	})
	MemberContinues = fact.Declare(fact.Kind{
		Code: "template-monitor-renamed", Params: "monitor template on name",
		English:        "monitor {monitor} is now your own, and the check of template {template} on {on} continues as {name}",
		Advice:         "add {name} to the routes and silences that name {monitor}, or remove it if you meant to move the check",
		Japanese:       "監視 {monitor} はサイト独自の監視になり、{on} に対するテンプレート {template} のチェックは {name} として継続します",
		JapaneseAdvice: "{monitor} を指定しているルートとサイレンスに {name} を追加してください。チェックを移動する意図だった場合は削除してください",
	})
	MemberHasSecrets = fact.Declare(fact.Kind{
		Code: "template-monitor-has-secrets", Params: "monitor on template",
		English:        "monitor {monitor} checks {on} for template {template}, and its secrets cannot move to another name",
		Advice:         "give your monitor another name, or remove {monitor} first to end that check",
		Japanese:       "監視 {monitor} はテンプレート {template} の監視として {on} をチェックしており、そのシークレットは別の名前に移動できません",
		JapaneseAdvice: "監視に別の名前を付けるか、先に {monitor} を削除してそのチェックを終了してください",
	})
	ValuesDiscarded = fact.Declare(fact.Kind{
		Code: "values-discarded", Params: "template parameter targets",
		English:        "this change of template {template} discards the values of parameter {parameter} for {targets}",
		Advice:         "to set them again, run futago monitor add {template} NODE --set NAME=VALUE",
		Japanese:       "テンプレート {template} のこの変更により、{targets} のパラメーター {parameter} の値は失われます",
		JapaneseAdvice: "設定し直すには futago monitor add {template} NODE --set NAME=VALUE を実行してください",
	})
	ExceptionsDiscarded = fact.Declare(fact.Kind{
		Code: "exceptions-discarded", Params: "template monitor targets",
		English:  "this change of template {template} removes monitor {monitor} with its overrides and settings for {targets}",
		Japanese: "テンプレート {template} のこの変更により、監視 {monitor} は {targets} のオーバーライドと設定ごと削除されます",
	})
	DependencyStays = fact.Declare(fact.Kind{
		Code: "dependency-stays", Params: "dependency template",
		English:  "dependency {dependency} differs from template {template}, and stays as it is",
		Japanese: "依存関係 {dependency} はテンプレート {template} と異なるため、変更されません",
	})
)

// A node's use of a template.
var (
	TemplateNotUsed = fact.Declare(fact.Kind{
		Code: "template-not-used", Params: "node template",
		English:  "node {node} is not monitored as {template}",
		Japanese: "ノード {node} は {template} として監視されていません",
	})
	TemplateKept = fact.Declare(fact.Kind{
		Code: "template-kept", Params: "node template",
		English:        "node {node} keeps template {template} and its values",
		Advice:         "to drop it, run futago monitor drop {template} {node}",
		Japanese:       "ノード {node} のテンプレート {template} とその値はそのまま残ります",
		JapaneseAdvice: "外すには futago monitor drop {template} {node} を実行してください",
	})
	TemplatesUnnamed = fact.Declare(fact.Kind{
		Code: "templates-unnamed", Params: "nodes",
		English:        "these nodes keep templates that the files do not name: {nodes}",
		Advice:         "to drop one, run futago monitor drop, or list the others under the node's templates and use --prune",
		Japanese:       "次のノードには、ファイルに記述のないテンプレートがそのまま残ります: {nodes}",
		JapaneseAdvice: "外すには futago monitor drop を実行するか、残すものをノードの templates に記述して --prune を指定してください",
	})
	PartialExport = fact.Declare(fact.Kind{
		Code: "partial-export", Params: "files",
		English:        "the export has only what your role may read[, and lacks {files}]",
		Advice:         "do not apply it with --prune under a wider role",
		Japanese:       "エクスポートには、このロールで参照できるものだけが含まれます[（{files} は含まれません）]",
		JapaneseAdvice: "より広い権限のロールで --prune を付けて適用しないでください",
	})
	TemplatesUnreadable = fact.Declare(fact.Kind{
		Code:           "templates-unreadable",
		English:        "your role cannot read monitors and templates, so the templates of nodes are neither exported nor compared",
		Advice:         "use a role that reads both",
		Japanese:       "このロールでは監視とテンプレートを参照できないため、ノードのテンプレートはエクスポートも比較もされません",
		JapaneseAdvice: "両方を参照できるロールを使ってください",
	})
	VariableIsSecret = fact.Declare(fact.Kind{
		Code: "variable-is-secret", Params: "variable",
		English:        "{variable}: contains a credential, which a node's variable would show in clear",
		Advice:         "use an http monitor, which encrypts it",
		Japanese:       "{variable}: 認証情報を含んでおり、ノードの変数では平文で表示されてしまいます",
		JapaneseAdvice: "値を暗号化する http 監視を使ってください",
	})
	TemplateDiffers = fact.Declare(fact.Kind{
		Code: "template-differs", Params: "on template",
		English:        "{on} is already monitored as {template}, with other settings",
		Advice:         "pass --replace to rewrite its monitors",
		Japanese:       "{on} はすでに別の設定で {template} として監視されています",
		JapaneseAdvice: "監視を書き換えるには --replace を指定してください",
	})
	UsesKept = fact.Declare(fact.Kind{
		Code: "uses-kept", Params: "monitor nodes",
		English:        "monitor {monitor} keeps the own values and pauses of {nodes}",
		Advice:         "to remove them, list the node under uses without any",
		Japanese:       "監視 {monitor} の {nodes} の個別の値と一時停止はそのまま残ります",
		JapaneseAdvice: "削除するには、uses にそのノードを値なしで記述してください",
	})
	FixedTarget = fact.Declare(fact.Kind{
		Code: "fixed-target", Params: "monitor scope",
		English:        "monitor {monitor} checks one fixed address, so every node of {scope} gets the result of that host",
		Advice:         "let it use the node's address, and give one node another with futago monitor add --set",
		Japanese:       "監視 {monitor} は固定のアドレスをチェックするため、{scope} のすべてのノードにそのホストの結果が使われます",
		JapaneseAdvice: "ノードのアドレスを使うように戻し、個別の値は futago monitor add --set で指定してください",
	})
	VariableCase = fact.Declare(fact.Kind{
		Code: "variable-case", Params: "node given template meant",
		English:        "variable {given} of node {node} has no effect on template {template}, which reads {meant}",
		Advice:         "names of variables are case-sensitive",
		Japanese:       "ノード {node} の変数 {given} はテンプレート {template} では使われません。使われるのは {meant} です",
		JapaneseAdvice: "変数名は大文字と小文字を区別します",
	})
	VariableDiffers = fact.Declare(fact.Kind{
		Code: "variable-differs", Params: "node variable template",
		English:        "node {node} has different values of {variable} under variables and under template {template}",
		Advice:         "state it once, under the template",
		Japanese:       "ノード {node} の {variable} の値が、variables とテンプレート {template} で異なります",
		JapaneseAdvice: "テンプレートの下に一度だけ記述してください",
	})
	TemplateOfScope = fact.Declare(fact.Kind{
		Code: "template-of-scope", Params: "node template scope",
		English:        "node {node} has {template} because it is in scope {scope}",
		Advice:         "pause it, or take the node out of that scope",
		Japanese:       "ノード {node} はスコープ {scope} に属しているため {template} が適用されています",
		JapaneseAdvice: "一時停止するか、ノードをそのスコープから外してください",
	})
	CannotUnset = fact.Declare(fact.Kind{
		Code: "cannot-unset", Params: "parameter",
		English:        "parameter {parameter} cannot be unset",
		Advice:         "name only nodes, and an optional parameter that you do not also set",
		Japanese:       "パラメーター {parameter} は解除できません",
		JapaneseAdvice: "ノードだけを指定し、同時に設定しない任意のパラメーターを指定してください",
	})
	FieldIsShared = fact.Declare(fact.Kind{
		Code: "field-is-shared", Params: "field node",
		English:        "node {node} cannot have its own {field}, because all nodes share that field or the monitor holds a secret",
		Advice:         "give the node a monitor of its own",
		Japanese:       "全ノード共通の項目であるか監視が秘密情報を持つため、ノード {node} に個別の {field} は設定できません",
		JapaneseAdvice: "そのノード専用の監視を作成してください",
	})
	OwnValueIsSecret = fact.Declare(fact.Kind{
		Code: "own-value-is-secret", Params: "node",
		English:        "a value of node {node} contains a credential, which would be stored in clear",
		Advice:         "give the node a monitor of its own",
		Japanese:       "ノード {node} の値に認証情報が含まれており、平文で保存されてしまいます",
		JapaneseAdvice: "そのノード専用の監視を作成してください",
	})
	TooManyOwnValues = fact.Declare(fact.Kind{
		Code:           "too-many-own-values",
		English:        "the nodes have too many values of their own for a monitor of this size",
		Advice:         "apply the template to a scope of the nodes with the same values",
		Japanese:       "この大きさの監視に対して、ノード個別の値が多すぎます",
		JapaneseAdvice: "同じ値のノードをスコープにまとめてテンプレートを適用してください",
	})
)

// A change that keeps messages from arriving.
var (
	ChannelHasAlerts = fact.Declare(fact.Kind{
		Code: "channel-has-alerts", Params: "channel alerts",
		English:        "channel {channel} was told of these open alerts, and will not be told of their end: {alerts}",
		Advice:         "close their incidents at the receiver",
		Japanese:       "チャネル {channel} には次の未解決のアラートが通知済みですが、その終了は通知されません: {alerts}",
		JapaneseAdvice: "受信側でインシデントをクローズしてください",
	})
)

// A list in the API of Prometheus or Alertmanager, which has no pages.
var (
	ListTooLong = fact.Declare(fact.Kind{
		Code: "list-too-long", Params: "limit",
		English:  "the list has more than {limit} entries",
		Japanese: "一覧が {limit} 件を超えています",
	})
)
