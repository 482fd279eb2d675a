package api

import "embed"

// Template is a job file to begin with.
type Template struct {
	Name          string `json:"name"`
	Title         string `json:"title"`
	TitleZH       string `json:"title_zh"` // in Chinese
	Description   string `json:"description"`
	DescriptionZH string `json:"description_zh"`
	Format        string `json:"format"`
	Text          string `json:"text"` // what differs from user to user is a variable
}

//go:embed templates/*.conf
var templateFiles embed.FS

// Templates returns job files for what most people begin with. Each one has run: see appliance/builtin/templates_test.go.
func Templates() []Template {
	all := []Template{
		{Name: "csv-to-table", Title: "CSV files to a table", TitleZH: "CSV 文件写入数据库表", Description: "Reads all CSV files of a folder.", DescriptionZH: "读取文件夹中的全部 CSV 文件"},
		{Name: "json-to-table", Title: "JSON lines to a table", TitleZH: "JSON 文件写入数据库表", Description: "Reads files with one JSON object per line.", DescriptionZH: "读取每行一个 JSON 对象的文件"},
		{Name: "table-to-files", Title: "Table to Parquet or CSV", TitleZH: "数据库表导出为 Parquet 或 CSV", Description: "Replaces the files of the last export.", DescriptionZH: "覆盖上次导出的文件"},
		{Name: "several-tables", Title: "Several tables at once", TitleZH: "一次导出多张表", Description: "Each table gets its own folder.", DescriptionZH: "每张表写入各自的文件夹"},
		{Name: "mask-columns", Title: "Rename and mask columns", TitleZH: "重命名列并脱敏", Description: "Changes rows with an SQL query.", DescriptionZH: "用 SQL 查询转换数据"},
		{Name: "upsert-by-key", Title: "Update a table by key", TitleZH: "按主键更新数据库表", Description: "Adds new rows and updates existing ones.", DescriptionZH: "新增数据，并更新已有数据"},
		{Name: "streaming", Title: "Streaming with checkpoints", TitleZH: "带检查点的流式作业", Description: "Runs until it is stopped.", DescriptionZH: "持续运行，直到手动停止"},
		{Name: "quality-checks", Title: "Quality checks", TitleZH: "数据质量检查", Description: "Fails if a row breaks a rule. Writes nothing.", DescriptionZH: "数据不符合规则时作业失败，不写入任何数据"},
	}
	for i := range all {
		text, err := templateFiles.ReadFile("templates/" + all[i].Name + ".conf")
		if err != nil {
			panic(err) // it is part of the program
		}
		all[i].Format, all[i].Text = "hocon", string(text)
	}
	return all
}

// templates implements ListTemplates.
func (a *API) templates(c *Call) error { return c.answer(Templates()) }
