use streams_dsl::StreamsBuilder;

fn parse(text: &str) -> anyhow::Result<i64> {
    Ok(text.parse()?)
}

fn main() {
    let builder = StreamsBuilder::new();
    let texts = builder.stream::<String, String>("texts");
    texts.try_map_values(|_id, text| parse(text)).to("numbers");
}
