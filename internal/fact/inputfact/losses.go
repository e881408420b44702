package inputfact

import "github.com/futago/futago/internal/fact"

// What a change ends besides the objects that it names.
var (
	EndsAlerts = fact.Declare(fact.Kind{
		Code: "ends-alerts", Params: "alerts",
		English:  "this closes these open alerts without a recovery: {alerts}",
		Japanese: "次の未解決のアラートは、復旧しないままクローズされます: {alerts}",
	})
	EndsSilences = fact.Declare(fact.Kind{
		Code: "ends-silences", Params: "silences",
		English:  "this ends these silences, which would not cover another name: {silences}",
		Japanese: "次のサイレンスは終了し、別の名前には引き継がれません: {silences}",
	})
	EndsPauses = fact.Declare(fact.Kind{
		Code: "ends-pauses", Params: "checks",
		English:  "this ends these pauses: {checks}",
		Japanese: "次の一時停止は終了します: {checks}",
	})
	EndsPlannedChanges = fact.Declare(fact.Kind{
		Code: "ends-planned-changes", Params: "trigger runs",
		English:        "this ends the changes to these planned runs of trigger {trigger}: {runs}",
		Advice:         "see futago trigger plan, and change the runs that replace them",
		Japanese:       "トリガー {trigger} の次の実行予定に対する変更は無効になります: {runs}",
		JapaneseAdvice: "futago trigger plan を確認し、代わりの実行予定を変更してください",
	})
	EndsURLs = fact.Declare(fact.Kind{
		Code: "ends-urls", Params: "objects",
		English:        "this revokes the URLs of {objects}",
		Advice:         "give their users new ones",
		Japanese:       "{objects} の URL は無効になります",
		JapaneseAdvice: "利用者に新しい URL を伝えてください",
	})
	EndsEnrolments = fact.Declare(fact.Kind{
		Code: "ends-enrolments", Params: "agents",
		English:        "this removes the nodes for which these agents are enrolled: {agents}",
		Advice:         "enrol each again for its new node, or revoke it with futago agents remove",
		Japanese:       "次のエージェントの登録先のノードが削除されます: {agents}",
		JapaneseAdvice: "新しいノード用に登録し直すか、futago agents remove で失効させてください",
	})
	NarrowsEnrolments = fact.Declare(fact.Kind{
		Code: "narrows-enrolments", Params: "agents",
		English:  "these agents keep their other nodes, and would not serve this one under another name: {agents}",
		Japanese: "次のエージェントは他のノードを引き続き担当しますが、別の名前になったこのノードは担当しません: {agents}",
	})
	LeavesRuns = fact.Declare(fact.Kind{
		Code: "leaves-runs", Params: "runs",
		English:  "this removes the nodes of these runs, which have not ended: {runs}",
		Japanese: "まだ終了していない次の実行のノードが削除されます: {runs}",
	})
	EndsTargets = fact.Declare(fact.Kind{
		Code: "ends-targets", Params: "units",
		English:  "this takes nodes out of the scopes on which these job units run: {units}",
		Japanese: "次のジョブユニットの実行先のスコープからノードが外れます: {units}",
	})
	EndsPastDays = fact.Declare(fact.Kind{
		Code: "ends-past-days", Params: "services",
		English:  "this replaces the past availability that status pages show for {services}",
		Japanese: "ステータスページに表示される {services} の過去の稼働率が置き換わります",
	})
	EndsHistory = fact.Declare(fact.Kind{
		Code: "ends-history", Params: "objects",
		English:  "this ends the graphs and availability of {objects}, which another name would not continue",
		Japanese: "{objects} のグラフと稼働率はここで終わり、別の名前には引き継がれません",
	})
)

// What a node's list of templates, or a drop, does that its author may not expect.
var (
	ListOverridesCopies = fact.Declare(fact.Kind{
		Code: "list-overrides-copies", Params: "template monitors",
		English:        "what the nodes' templates say about {template} overrides these monitors in the files: {monitors}",
		Advice:         "change or remove them there too",
		Japanese:       "ノードの templates にある {template} の指定が、ファイル内の次のモニターより優先されます: {monitors}",
		JapaneseAdvice: "ファイル側も変更するか、ファイルから削除してください",
	})
	TemplateStaysThroughScope = fact.Declare(fact.Kind{
		Code: "template-stays-through-scope", Params: "node template scope",
		English:  "node {node} is still monitored as {template} through scope {scope}",
		Japanese: "ノード {node} は引き続きスコープ {scope} を通じて {template} として監視されます",
	})
)

// What a change of a trigger does that its author may not expect.
var (
	CannotEnableAgain = fact.Declare(fact.Kind{
		Code: "cannot-enable-again", Params: "role trigger unit",
		English:        "role {role} cannot enable trigger {trigger} again, because it may not start unit {unit}",
		Advice:         "ask an admin for that",
		Japanese:       "ロール {role} はユニット {unit} を開始できないため、トリガー {trigger} を再び有効にできません",
		JapaneseAdvice: "管理者に依頼してください",
	})
)

// How a search has read its operators.
var (
	SearchExcludes = fact.Declare(fact.Kind{
		Code: "search-excludes", Params: "words",
		English:        "the search leaves out the events that have {words}, because - and NOT exclude",
		Advice:         "to find the text itself, put it in double quotes",
		Japanese:       "- と NOT は除外を表すため、{words} を含むイベントは検索結果から除かれます",
		JapaneseAdvice: "その文字列自体を検索するには二重引用符で囲んでください",
	})
	SearchAlternatives = fact.Declare(fact.Kind{
		Code: "search-alternatives", Params: "words",
		English:        "the search needs only one of {words}, because OR separates alternatives",
		Advice:         "to find the text itself, put it in double quotes",
		Japanese:       "OR は選択肢を区切るため、{words} のいずれかを含むイベントが検索されます",
		JapaneseAdvice: "その文字列自体を検索するには二重引用符で囲んでください",
	})
)
