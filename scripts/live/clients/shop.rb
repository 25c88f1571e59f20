# Migrates, uses and dumps a small shop with Rails' Active Record. Takes the URL of one node.
require "active_record"
require "stringio"

ActiveRecord::Base.establish_connection(ARGV[0])
ActiveRecord::Migration.verbose = false

class CreateShop < ActiveRecord::Migration[6.1]
  def change
    create_table :customers do |t|
      t.string :mail, null: false, index: { unique: true }
      t.string :tags, array: true, default: []
    end
    create_table :buys, id: :uuid, comment: "one for each checkout" do |t|
      t.references :customer, foreign_key: { on_delete: :cascade }
      t.decimal :total, precision: 10, scale: 2, default: 0
      t.interval :warranty
      t.jsonb :details, default: {}
      t.timestamps
    end
    rename_table :buys, :purchases
    rename_column :customers, :mail, :email
    add_check_constraint :purchases, "total >= 0", name: "paid"
  end
end

class Customer < ActiveRecord::Base
  has_many :purchases
end

class Purchase < ActiveRecord::Base
  belongs_to :customer
  attribute :warranty, :interval
end

def migrate(direction)
  ActiveRecord::Migrator.new(direction, [CreateShop.new("CreateShop", 1)], ActiveRecord::SchemaMigration).migrate
end

def expect(expected, actual)
  raise "expected #{expected.inspect}, got #{actual.inspect}" unless expected === actual
end

migrate(:up)
ada = Customer.create!(email: "ada@example.org", tags: %w[new])
ada.with_lock { ada.purchases.create!(total: 9.5, warranty: 2.years + 3.hours) }
Customer.upsert_all([{ email: ada.email, tags: %w[regular] }], unique_by: :email)
expect %w[regular], Customer.last.tags
expect ada, Customer.create_or_find_by!(email: ada.email)
expect "P2YT3H", Purchase.eager_load(:customer).first.warranty.iso8601
expect({ ada.email => 9.5 }, Customer.joins(:purchases).group(:email).sum(:total))
ActiveRecord::Base.connection.reset_pk_sequence!("customers")
expect 2, Customer.create!(email: "bo@example.org").id
schema = ActiveRecord::SchemaDumper.dump(ActiveRecord::Base.connection, StringIO.new).string
expect(/t.decimal "total", precision: 10, scale: 2, default: "0.0"/, schema)
expect(/add_foreign_key "purchases", "customers", on_delete: :cascade/, schema)
migrate(:down)
puts "Active Record #{ActiveRecord.version} works"
